package cli

import (
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hivellm/nexus/api/apierror"
)

func TestPaths_RefuseURLs(t *testing.T) {
	dir := t.TempDir()
	t.Chdir(dir)
	t.Setenv("AWS_EC2_METADATA_DISABLED", "true")
	t.Setenv("AWS_ENDPOINT_URL_S3", "http://127.0.0.1:0")
	takeBuckets := []string{
		"backup create URL", "backup list URL", "backup verify URL", "backup verify b --archive URL", "backup restore URL --data d --standalone",
		"tenant export t1 URL", "tenant import URL", "serve --backup.target URL",
	}
	for _, line := range slices.Concat(takeBuckets, []string{
		"backup create b/ --data URL", "backup create b/ --secret-file URL", "backup verify b --work-dir URL",
		"backup restore b --data URL --standalone", "export URL", "debug URL",
		"import a.csv URL", "import a.csv --state-dir URL", "migrate --from URL --tenant t1", "cluster init --data URL",
		"cluster recover --data d --data URL", "serve --config URL", "serve --backup.archive_dir URL", "serve --data_dir URL",
	}) {
		for _, scheme := range []string{"gs://", "s3://"} {
			if scheme == "s3://" && slices.Contains(takeBuckets, line) {
				continue
			}
			var notes strings.Builder
			arguments := strings.Fields(strings.Replace(line, "URL", scheme+"bucket/x/", 1))
			code := Run(t.Context(), append(arguments, "--addr", "127.0.0.1:0"), strings.NewReader(""), &notes, &notes)
			if code != apierror.ExitUsage || !strings.Contains(notes.String(), "URLs ("+scheme+") are not supported") {
				t.Errorf("%s: exit code %d, %s", line, code, &notes)
			}
		}
	}
	if made, err := os.ReadDir(dir); err != nil || len(made) > 0 {
		t.Errorf("created: %v (%v)", made, err)
	}
}

// TestPaths_AllFlagsAreKnown finds a new flag whose help speaks of a file or folder, and which would take a URL.
func TestPaths_AllFlagsAreKnown(t *testing.T) {
	aboutPaths := regexp.MustCompile(`(?i)^\W*(the |a |new |node's |data )*(file|folder|directory|path)\b`)
	var visit func(c *cobra.Command)
	visit = func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(flag *pflag.Flag) {
			setting := c.Name() == "serve" && strings.ContainsAny(flag.Name, "._")
			if aboutPaths.MatchString(flag.Usage) && !setting && !isPathFlag(c, flag.Name) {
				t.Errorf("%s --%s seems to take a path: add it to pathFlags", c.CommandPath(), flag.Name)
			}
		})
		if slices.Contains([]string{"query", "invite", "drain"}, c.Name()) && pathArgument(c, 0) != "" {
			t.Errorf("the argument of %s is taken for a path", c.CommandPath())
		}
		for _, sub := range c.Commands() {
			visit(sub)
		}
	}
	visit((&program{}).root())
}
