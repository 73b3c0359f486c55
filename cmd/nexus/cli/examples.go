package cli

import (
	"cmp"
	"strings"

	"github.com/spf13/cobra"
)

// examples holds the examples of each command's help, by the command's path. A test checks that every command has
// one, and that each parses.
var examples = map[string][]string{
	"nexus":      {"nexus dev", "nexus query 'MATCH (n) RETURN count(n)'", "nexus cluster status --key-file prod/operator.key"},
	"nexus help": {"nexus help cluster init"},
	"nexus man":  {"nexus man /usr/local/share/man/man1"},

	"nexus completion":            {"nexus completion bash > /etc/bash_completion.d/nexus"},
	"nexus completion bash":       {"nexus completion bash > /etc/bash_completion.d/nexus"},
	"nexus completion fish":       {"nexus completion fish > ~/.config/fish/completions/nexus.fish"},
	"nexus completion powershell": {"nexus completion powershell > nexus.ps1"},
	"nexus completion zsh":        {"nexus completion zsh > ~/.zfunc/_nexus"},
	"nexus version":               {"nexus version -o json"},

	"nexus dev":     {"nexus dev", "nexus dev --data ./dev --base-port 25474", "nexus dev --standalone", "nexus dev --cells 2"},
	"nexus serve":   {"nexus serve --config prod/n1/nexus.toml", "nexus serve --mode standalone --data_dir ./data --log.slow_query 250ms"},
	"nexus console": {"nexus console --addr 127.0.0.1:15474 --key-file shop.key"},
	"nexus mcp":     {"nexus mcp --key-file shop.key --profile graph"},

	"nexus query": {
		`nexus query --param 'name="Ada"' 'MATCH (p:Person {name: $name}) RETURN p'`,
		"nexus query -o csv 'MATCH (p:Person) RETURN p.name' > people.csv",
		"nexus query --database sales - < report.cypher",
	},
	"nexus shell": {"nexus shell --database sales", "nexus shell --file schema.cypher"},
	"nexus import": {
		"nexus import --dry-run northwind/ --quotes partial --decimal point",
		"nexus import people.csv --label Person --id email --column zip:string",
		"nexus import knows.csv --type KNOWS --from a:Person.email --to b:Person.email",
		"nexus import neo4j+s://example.com --source-password-file password.txt",
		"nexus import people.xlsx --label Person --merge=email",
	},
	"nexus changes": {"nexus changes --after earliest", `nexus changes --after now --cursor-file orders.cursor --follow --select '{"select": "n", "labels": ["Order"]}'`},
	"nexus export":  {"nexus export graph.jsonl.gz", "nexus export --format csv --only nodes > nodes.csv"},
	"nexus migrate": {"nexus migrate --from ./data --tenant shop --dry-run", "nexus migrate --from ./data --tenant shop"},
	"nexus bench":   {"nexus bench --only point,create --runs 1", "nexus bench --tenants 1000 --plan pro --key-file prod/operator.key"},

	"nexus cluster": {"nexus cluster status", "nexus cluster drain n3 --wait"},
	"nexus cluster init": {
		"nexus cluster init --data prod --node n1=10.0.0.1:15476 --node n2=10.0.0.2:15476 --node n3=10.0.0.3:15476",
		"nexus cluster init --data prod --add n4=10.0.0.4:15476 --join 10.0.0.1:15476",
	},
	"nexus cluster status":          {"nexus cluster status --key-file prod/operator.key", "nexus cluster status --wait 2m"},
	"nexus cluster members":         {"nexus cluster members -o json"},
	"nexus cluster limits":          {"nexus cluster limits", "nexus cluster limits --max-database-bytes 8GiB"},
	"nexus cluster expiry":          {"nexus cluster expiry resume"},
	"nexus cluster expiry resume":   {"nexus cluster expiry resume"},
	"nexus cluster repair-time":     {"nexus cluster repair-time --yes"},
	"nexus cluster erase":           {"nexus cluster erase", "nexus cluster erase --status"},
	"nexus cluster transfer-leader": {"nexus cluster transfer-leader n2"},
	"nexus cluster drain":           {"nexus cluster drain n3 --wait", "nexus cluster drain n3 --undo"},
	"nexus cluster remove":          {"nexus cluster remove n3"},
	"nexus cluster invite":          {"nexus cluster invite n4=10.0.0.4:15476 --data prod > n4.token"},
	"nexus cluster join":            {"nexus cluster join --data /var/lib/nexus --token-file n4.token"},
	"nexus cluster renew":           {"nexus cluster renew --data prod", "nexus cluster renew --data prod --authority"},
	"nexus cluster secrets":         {"nexus cluster secrets --data secrets", "nexus cluster secrets --data secrets --renew 87600h"},
	"nexus cluster seed":            {"nexus cluster seed /backups --archive /backups/log"},
	"nexus cluster recover":         {"nexus cluster recover --data prod/n1 --dry-run", "nexus cluster recover --data prod/n1"},

	"nexus cell":         {"nexus cell ls", "nexus cell add east > east.token"},
	"nexus cell add":     {"nexus cell add east > east.token", "nexus cell add eu1 --labels eu --capacity 500GiB", "nexus cell add east --replace"},
	"nexus cell join":    {"nexus cell join --addr 10.0.1.1:15474 --key-file east/operator.key --token-file east.token"},
	"nexus cell ls":      {"nexus cell ls"},
	"nexus cell set":     {"nexus cell set east --labels plan:enterprise --dedicated", "nexus cell set east --capacity disk"},
	"nexus cell drain":   {"nexus cell drain east --wait", "nexus cell drain east --undo"},
	"nexus cell remove":  {"nexus cell remove east"},
	"nexus cell discard": {"nexus cell discard east t7 t9 --yes"},
	"nexus cell leave":   {"nexus cell leave --addr 10.0.1.1:15474 --key-file east/operator.key"},
	"nexus cell moves":   {"nexus cell moves"},

	"nexus upgrade":          {"nexus upgrade check --wait 5m", "nexus upgrade finalize"},
	"nexus upgrade check":    {"nexus upgrade check --addr 127.0.0.1:15474,127.0.0.1:15484,127.0.0.1:15494 --wait 5m"},
	"nexus upgrade finalize": {"nexus upgrade finalize --key-file prod/operator.key"},
	"nexus doctor":           {"nexus doctor --key-file prod/operator.key"},
	"nexus debug":            {"nexus debug bundle.tar.gz", "nexus debug --cpu-seconds 10"},

	"nexus tenant":         {"nexus tenant create shop --plan pro", "nexus tenant ls"},
	"nexus tenant ls":      {"nexus tenant ls -o json"},
	"nexus tenant create":  {"nexus tenant create shop --plan pro", "nexus tenant create shop --cell eu"},
	"nexus tenant move":    {"nexus tenant move shop --to east", "nexus tenant move shop --cancel"},
	"nexus tenant show":    {"nexus tenant show shop", "nexus tenant show t3"},
	"nexus plan":           {"nexus plan ls", "nexus plan create team --from pro --max-nodes 500000"},
	"nexus plan ls":        {"nexus plan ls"},
	"nexus plan create":    {"nexus plan create team --from pro --max-nodes 500000 --max-storage-bytes 2GiB"},
	"nexus plan set":       {"nexus plan set team --requests-per-second 300 --burst 600"},
	"nexus plan rm":        {"nexus plan rm team"},
	"nexus tenant set":     {"nexus tenant set shop --plan pro", "nexus tenant set shop --max-nodes 2000000 --max-relationships none", "nexus tenant set shop --max-nodes plan"},
	"nexus tenant top":     {"nexus tenant top", "nexus tenant top --sort share --limit 50", "nexus tenant top --sort id --all -o json", "nexus tenant top --queries"},
	"nexus tenant each":    {"nexus tenant each report.cypher --plan pro", "nexus tenant each 002-emails.cypher --once 002-emails --dry-run"},
	"nexus tenant suspend": {"nexus tenant suspend shop"},
	"nexus tenant resume":  {"nexus tenant resume shop"},
	"nexus tenant usage":   {"nexus tenant usage shop"},
	"nexus tenant delete":  {"nexus tenant delete shop --yes"},
	"nexus tenant export":  {"nexus tenant export shop shop.nxb"},
	"nexus tenant import":  {"nexus tenant import shop.nxb --name shop-copy", "nexus tenant import backups/ --tenant shop --same-tenant", "nexus tenant import shop.nxb --replace"},

	"nexus tenant migrations":        {"nexus tenant migrations status migrations/", "nexus tenant migrations apply migrations/"},
	"nexus tenant migrations apply":  {"nexus tenant migrations apply migrations/ --skip-suspended", "nexus tenant migrations apply migrations/ --tenant shop --baseline 002-cents"},
	"nexus tenant migrations status": {"nexus tenant migrations status migrations/ --plan pro"},
	"nexus tenant restores":          {"nexus tenant restores ls shop", "nexus tenant restores undo shop"},
	"nexus tenant restores ls":       {"nexus tenant restores ls shop"},
	"nexus tenant restores undo":     {"nexus tenant restores undo shop", "nexus tenant restores undo shop 3 --keep 24h"},
	"nexus tenant restores discard":  {"nexus tenant restores discard shop 3 --yes"},

	"nexus key":    {"nexus key create --name web --tenant shop", "nexus key ls"},
	"nexus key ls": {"nexus key ls -o json"},
	"nexus key create": {
		"nexus key create --name web --tenant shop",
		"nexus key create --name reports --tenant shop --allow cypher.read --expires 2030-01-31T12:00:00Z",
		"nexus key create --name sales --tenant shop --databases sales",
		"nexus key create --name monitoring --operator --allow metrics.read,health.read",
	},
	"nexus key derive": {
		"nexus key derive --name agent --scope user-17 --lifetime 8h --key-file shop.key",
		"nexus key derive --name report --databases sales --allow cypher.read --key-file shop.key",
		`nexus key derive --name assistant --data-role member --attributes '{"user": "ann"}' --key-file shop.key`,
	},
	"nexus oauth":          {"nexus oauth metadata --config nexus.toml"},
	"nexus oauth explain":  {"nexus oauth explain --config nexus.toml < token.txt"},
	"nexus oauth metadata": {"nexus oauth metadata --config nexus.toml > oauth-protected-resource.json"},
	"nexus key revoke":     {"nexus key revoke KEY_ID"},
	"nexus key rotate":     {"nexus key rotate KEY_ID --grace-seconds 3600"},

	"nexus backup":        {"nexus backup create backups/", "nexus backup verify backups/"},
	"nexus backup create": {"nexus backup create full.nxb --secret-file passphrase.txt", "nexus backup create backups/ --incremental"},
	"nexus backup list":   {"nexus backup list backups/", "nexus backup list s3://acme-backups/prod --s3-region eu-west-1"},
	"nexus backup verify": {"nexus backup verify full.nxb --secret-file passphrase.txt"},
	"nexus backup restore": {
		"nexus backup restore backups/ --data restored --node n1=10.0.0.1:15476",
		"nexus backup restore backups/ --tenant shop --archive archive/ --to 2027-01-31T12:00:00Z",
		"nexus backup restore backups/ --tenant shop --replace",
	},

	"nexus audit":        {"nexus audit verify --data prod/n1"},
	"nexus audit heads":  {"nexus audit heads -o json > heads.json"},
	"nexus audit verify": {"nexus audit verify --data prod/n1", "nexus audit verify --data prod/n1 --heads heads.json"},

	"nexus hub":       {"nexus hub --data ./hub --listen 127.0.0.1:15473"},
	"nexus hub check": {"nexus hub check http://127.0.0.1:15473 --user-id USER_ID --service-key-file hub/service.key"},
}

// completeHelp adds the examples to all commands below root, and explains TENANT where a command takes one.
func completeHelp(root *cobra.Command) {
	visitCommands(root, func(c *cobra.Command) {
		if strings.Contains(c.Use, "TENANT") || c.Flags().Lookup("tenant") != nil {
			c.Long = cmp.Or(c.Long, c.Short+".") + "\n\n" + tenantHelp
		}
		if lines := examples[c.CommandPath()]; len(lines) > 0 {
			c.Example = "  " + strings.Join(lines, "\n  ")
		}
	})
}
