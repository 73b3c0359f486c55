package cli

import (
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/hivellm/nexus/cmd/nexus/output"
	"github.com/hivellm/nexus/fsm/command"
)

// sourceVersion is the version of a build without a tag. Its minor number is the feature level, so builds that differ in
// what a cluster can apply never have the same version.
var sourceVersion = fmt.Sprintf("0.%d.0", command.FeatureLevel)

// linkedVersion and linkedRevision are set by the linker for a release (scripts/dist).
var linkedVersion, linkedRevision string

var moduleVersion, moduleRevision = versionOf(debug.ReadBuildInfo())

// version is the release that this node reports to other nodes and clients.
var version = cmp.Or(linkedVersion, moduleVersion)

// revision returns the commit that the binary was built from, "" if unknown.
func revision() string { return cmp.Or(linkedRevision, moduleRevision) }

// pseudoVersion matches the end of the version that Go gives a commit without a tag.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})(\+dirty)?$`)

// versionOf reads what Go recorded: the version that go install was given, or the tag and the commit of a checkout.
func versionOf(info *debug.BuildInfo, known bool) (version, revision string) {
	if !known {
		return sourceVersion, ""
	}
	for _, setting := range info.Settings {
		if setting.Key == "vcs.revision" {
			revision = setting.Value
		}
	}
	version, named := strings.CutPrefix(info.Main.Version, "v")
	switch untagged := pseudoVersion.FindStringSubmatch(version); {
	case !named, untagged != nil && revision != "":
		return sourceVersion, revision
	case untagged != nil:
		return version, untagged[1]
	}
	return version, revision
}

// versionLine is what --version shows.
func versionLine() string {
	details := runtime.Version() + ", " + runtime.GOOS + "/" + runtime.GOARCH
	if revision() != "" {
		details = "revision " + revision() + ", " + details
	}
	return version + " (" + details + ")"
}

func (p *program) versionCommand() *cobra.Command {
	return &cobra.Command{
		Use:   "version",
		Short: "Show the version of this binary",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			text, err := json.Marshal(struct {
				Version  string `json:"version"`
				Revision string `json:"revision,omitempty"`
				Go       string `json:"go"`
				Platform string `json:"platform"`
			}{version, revision(), runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH})
			if err != nil {
				return err
			}
			return p.printer().Data(text, func() (output.Table, error) {
				return output.Table{Columns: []string{"version", "revision", "go", "platform"},
					Rows: [][]string{{version, revision(), runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}}}, nil
			})
		},
	}
}
