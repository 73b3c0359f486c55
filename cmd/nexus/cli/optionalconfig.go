package cli

import (
	"errors"
	"io/fs"
	"os"

	"github.com/spf13/cobra"
)

// optionalConfig adds --config-if-present to serve. With it, one command line of a container image suits both a mounted node
// directory and a node that is configured by its environment.
func optionalConfig(serve *cobra.Command, file *string) {
	optional := serve.Flags().String("config-if-present", "", "the configuration file to use if it exists and --config is not given")
	serve.PreRun = func(*cobra.Command, []string) {
		if _, err := os.Stat(*optional); *file == "" && !errors.Is(err, fs.ErrNotExist) {
			*file = *optional
		}
	}
}
