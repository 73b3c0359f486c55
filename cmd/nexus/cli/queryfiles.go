package cli

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"net/url"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/shell"
)

// addFileFlags adds the flags that say where LOAD CSV finds its files.
func addFileFlags(command *cobra.Command, scope *client.LocalFileScope) {
	flags := command.Flags()
	flags.StringArrayVar(&scope.Dirs, "import-dir", nil, "additional `DIR` in which LOAD CSV may read, and looks for file:///NAME; can be repeated")
	flags.BoolVar(&scope.OnNode, "files-on-node", false, "have the node read the files and URLs of LOAD CSV, instead of sending them")
	command.PreRunE = func(*cobra.Command, []string) error {
		if scope.OnNode && len(scope.Dirs) > 0 {
			return usage("--import-dir and --files-on-node exclude each other")
		}
		for _, dir := range scope.Dirs {
			if info, err := os.Stat(dir); err != nil || !info.IsDir() {
				return usage("--import-dir %s is not a directory", dir)
			}
		}
		return nil
	}
}

func requestOf(q shell.Query) queryRequest {
	request := queryRequest{parameters: q.Parameters, files: q.Files, computed: q.Computed}
	request.Query = q.Text
	request.Database = q.Database
	return request
}

// postQuery sends a query with the files that its LOAD CSV names, and returns the answer.
func postQuery(ctx context.Context, cluster *client.Client, path string, q queryRequest) ([]byte, error) {
	own := maps.Clone(q.parameters)
	for _, name := range q.computed {
		delete(own, name)
	}
	files, err := client.CollectLocalFiles(ctx, q.Query, own, q.files)
	if err != nil {
		return nil, err
	}
	defer files.Close()
	q.Parameters = make(map[string]any, len(q.parameters))
	for name, value := range q.parameters {
		q.Parameters[name] = value
	}
	body, err := files.Body(q.CypherRequest)
	if err != nil {
		return nil, err
	}
	if q.fixed && path == "/cypher" {
		path = client.Path(path, url.Values{"database": {q.Database}})
	}
	answer, err := cluster.Do(ctx, http.MethodPost, path, body)
	if problem, ok := errors.AsType[*client.Problem](err); ok {
		advise(problem, q.Query)
		explainFiles(problem, q.files.OnNode)
	}
	return answer, withCaret(err, q.Query)
}

// explainFiles corrects the hint of an error for a client that sends files itself.
func explainFiles(problem *client.Problem, onNode bool) {
	if !onNode && strings.HasPrefix(problem.Hint, "run the statement with nexus query") {
		problem.Hint = "this URL comes from the database, so only the node may read it: write it in the statement or in a parameter to send the file from here"
	}
}
