package config

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
	"unicode/utf16"

	"github.com/spf13/pflag"
)

const completeFile = `mode = "cluster"
data_dir = "."
[node]
name = "n1"
[http]
listen = "127.0.0.1:15474"
insecure = true
max_body_bytes = "1MiB"
[peer]
listen = "127.0.0.1:15476"
cert_file = "node.crt"
key_file = "node.key"
ca_file = "/etc/ca.crt"
[gossip]
listen = "127.0.0.1:15477"
key_file = "gossip.key"
[cluster]
bootstrap = true
peers = ["127.0.0.1:15476", "127.0.0.1:15486"]
secret_file = "cluster.secret"
[raft]
timeout_factor = 2
[auth]
max_staleness = "5s"
[memory]
budget = "2GiB"
`

func noEnvironment(string) (string, bool) { return "", false }

func write(t *testing.T, content string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "nexus.toml")
	if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return file
}

func TestLoad_WholeFile(t *testing.T) {
	file := write(t, completeFile)
	c, err := Load(file, noEnvironment, nil)
	if err != nil {
		t.Fatal(err)
	}
	dir := filepath.Dir(file)
	if c.DataDir != dir || c.Peer.CertFile != filepath.Join(dir, "node.crt") || c.Peer.CAFile != "/etc/ca.crt" {
		t.Errorf("got data_dir %q, peer.cert_file %q, peer.ca_file %q; want relative paths resolved against %s", c.DataDir, c.Peer.CertFile, c.Peer.CAFile, dir)
	}
	if c.HTTP.MaxBodyBytes != 1<<20 || c.TimeoutFactor != 2 || c.MaxStaleness != 5*time.Second || len(c.Cluster.Peers) != 2 || !c.HTTP.Insecure || c.MemoryBudget != 2<<30 {
		t.Errorf("got %+v, want the values of the file", c)
	}
}

func TestLoad_ReadsWindowsEncodings(t *testing.T) {
	var wide []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + completeFile)) {
		wide = binary.LittleEndian.AppendUint16(wide, unit)
	}
	for name, content := range map[string]string{"UTF-8 with a byte order mark": "\ufeff" + strings.ReplaceAll(completeFile, "\n", "\r\n"), "UTF-16": string(wide)} {
		if c, err := Load(write(t, content), noEnvironment, nil); err != nil || c.HTTP.Listen != "127.0.0.1:15474" {
			t.Errorf("%s: got %+v, %v; want http.listen 127.0.0.1:15474", name, c, err)
		}
	}
}

func TestLoad_FlagsOverEnvironmentOverFile(t *testing.T) {
	file := write(t, completeFile)
	environment := func(name string) (string, bool) {
		v, ok := map[string]string{"NEXUS_HTTP_LISTEN": "127.0.0.1:1", "NEXUS_NODE_NAME": "env", "NEXUS_CLUSTER_PEERS": "a:1,b:2"}[name]
		return v, ok
	}
	flags := pflag.NewFlagSet("serve", pflag.ContinueOnError)
	Flags(flags)
	if err := flags.Parse([]string{"--node.name=flag"}); err != nil {
		t.Fatal(err)
	}
	c, err := Load(file, environment, flags)
	if err != nil {
		t.Fatal(err)
	}
	if c.HTTP.Listen != "127.0.0.1:1" || c.Node.Name != "flag" || strings.Join(c.Cluster.Peers, " ") != "a:1 b:2" {
		t.Errorf("got http.listen %q, node.name %q, cluster.peers %q; want 127.0.0.1:1, flag, [a:1 b:2]", c.HTTP.Listen, c.Node.Name, c.Cluster.Peers)
	}
}

func TestLoad_Refuses(t *testing.T) {
	for name, c := range map[string]struct{ content, want string }{
		"unknown key":    {completeFile + "[http2]\nx = 1\n", `line 28, column 1: unknown setting "http2.x"`},
		"unknown nested": {strings.Replace(completeFile, "insecure =", "  insecur =", 1), `line 7, column 3: unknown setting "http.insecur"`},
		"inline":         {"hivehub = { url = \"x\", zzz = 1 }\n", `line 1`},
		"wrong type":     {strings.Replace(completeFile, "insecure = true", `insecure = "yes"`, 1), "line 7, column 1: http.insecure: must be true or false"},
		"syntax":         {"mode = \n", "line 1, column"},
		"size":           {strings.Replace(completeFile, "1MiB", "1Mo", 1), "invalid size"},
		"address":        {strings.Replace(completeFile, "127.0.0.1:15474", "here", 1), "invalid address"},

		"hub without key": {completeFile + "[hivehub]\nurl = \"http://x\"\n", "requires hivehub.service_key_file"},
		"hub's key alone": {completeFile + "[hivehub]\nservice_key_file = \"k\"\n", "require hivehub.url"},
		"hub's ages":      {completeFile + "[hivehub]\nurl = \"http://x\"\nservice_key_file = \"k\"\nfresh = \"2h\"\nstale = \"1h\"\n", "must not be shorter"},
		"hub's policy":    {completeFile + "[hivehub]\nexpired = [\"pro=never\"]\n", "is not \"read\""},
		"memory":          {strings.Replace(completeFile, "2GiB", "1MiB", 1), "less than the minimum"},
		"standalone":      {strings.Replace(completeFile, `"cluster"`, `"standalone"`, 1), "standalone"},
		"missing":         {"", "data_dir is required"},
		"factor":          {strings.Replace(completeFile, "timeout_factor = 2", "timeout_factor = 1000", 1), "from 0.1 to 100"},
		"bootstrap alone": {strings.Replace(completeFile, "peers = [", "join = [", 1), "requires cluster.peers"},
		"one TLS file":    {strings.Replace(completeFile, "[peer]", "tls_cert_file = \"x\"\n[peer]", 1), "must be set together"},
		"key twice":       {strings.Replace(completeFile, "insecure = true", "insecure = true\ninsecure = true", 1), "line 8"},
		"no auth":         {strings.Replace(completeFile, "[auth]", "[auth]\nrequired = false", 1), "only allowed in standalone mode"},
	} {
		t.Run(name, func(t *testing.T) {
			_, err := Load(write(t, c.content), noEnvironment, nil)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("got %v, want %q", err, c.want)
			}
		})
	}
}

func TestParseSize(t *testing.T) {
	for text, want := range map[string]int64{"1": 1, "12B": 12, "2KiB": 2048, "64MiB": 64 << 20, "3GiB": 3 << 30} {
		if got, err := parseSize(text); err != nil || got != want {
			t.Errorf("parseSize(%q) = %d, %v; want %d", text, got, err, want)
		}
	}
	for _, text := range []string{"", "x", "-1", "0", "1TB", "9999999GiB"} {
		if got, err := parseSize(text); err == nil {
			t.Errorf("parseSize(%q) = %d, want an error", text, got)
		}
	}
}

// TestLoad_VariableAliases: the variables of HiveHub's own SDK override the file, and ours override them.
func TestLoad_VariableAliases(t *testing.T) {
	file := write(t, completeFile+"[hivehub]\nurl = \"http://file\"\nservice_key_file = \"k\"\nexpired = [\"read\", \"pro=write\"]\n[tenant]\nretention = \"24h\"\n")
	variables := map[string]string{"HIVEHUB_CLOUD_BASE_URL": "http://alias", "HIVEHUB_CLOUD_SERVICE_API_KEY": "secret"}
	environment := func(name string) (string, bool) {
		v, ok := variables[name]
		return v, ok
	}
	c, err := Load(file, environment, nil)
	if err != nil {
		t.Fatal(err)
	}
	if hub := c.HiveHub; hub.URL != "http://alias" || hub.ServiceKey.Reveal() != "secret" || hub.ServiceKeyFile != "" || hub.Retention != 24*time.Hour || !hub.Expired.ByPlan["pro"].AllowWrites {
		t.Errorf("got %+v, want the URL and the key of the aliases", hub)
	}
	variables["NEXUS_HIVEHUB_URL"], variables["NEXUS_HIVEHUB_SERVICE_KEY_FILE"] = "http://ours", "ours"
	if c, err = Load(file, environment, nil); err != nil || c.HiveHub.URL != "http://ours" || c.HiveHub.ServiceKeyFile != "ours" || !c.HiveHub.ServiceKey.IsZero() {
		t.Errorf("got %+v, %v; want the URL and the key file of NEXUS_HIVEHUB_*", c.HiveHub, err)
	}
}

func TestRPCListen_IsPublicOnlyWhereNamed(t *testing.T) {
	for _, c := range []struct{ http, rpc, want string }{
		{"127.0.0.2:80", "", "127.0.0.2:81"},
		{"0.0.0.0:80", "", "127.0.0.1:81"},
		{":80", "", "127.0.0.1:81"},
		{"db.example:80", "", "127.0.0.1:81"},
		{":80", ":90", ":90"},
		{":80", "off", ""},
		{":65535", "", ""},
	} {
		if got, _ := (&Config{HTTP: HTTP{Listen: c.http}, RPC: RPC{c.rpc}}).RPCListen(); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
