package cli

import (
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hivellm/nexus/api/codec/input"
	"github.com/hivellm/nexus/cmd/nexus/backup/storage"
	"github.com/hivellm/nexus/cmd/nexus/importer/boltcopy"
)

// pathFlags are the flags that take a local path, besides those that end in -file or -dir. Package config checks the
// settings of "serve".
var pathFlags = []string{"data", "config", "archive", "history", "heads", "file"}

// pathWords are the words in a command's usage line for arguments that are local paths.
var pathWords = []string{"FILE", "DIR", "SOURCE"}

func isPathFlag(c *cobra.Command, name string) bool {
	return slices.Contains(pathFlags, name) || strings.HasSuffix(name, "-file") || strings.HasSuffix(name, "-dir") ||
		strings.Contains(c.Use, "--"+name+" DIR")
}

// pathArgument returns the word for the argument at a position if that is a local path, or else "".
func pathArgument(c *cobra.Command, position int) string {
	words := strings.Fields(c.Use)[1:]
	if end := slices.IndexFunc(words, func(w string) bool { return w[0] == '-' || w[0] == '(' }); end >= 0 {
		words = words[:end]
	}
	if len(words) == 0 {
		return ""
	}
	word := words[min(position, len(words)-1)] // the last one may repeat
	if !slices.ContainsFunc(pathWords, func(w string) bool { return strings.Contains(word, w) }) {
		return ""
	}
	return strings.Trim(word, "[].")
}

// bucketCommands take an s3:// URL for their argument and for --archive.
var bucketCommands = []string{
	"nexus backup create", "nexus backup list", "nexus backup verify", "nexus backup restore", "nexus tenant export", "nexus tenant import",
	"nexus cluster seed",
}

// checkPaths refuses a URL in any flag or argument that takes a local path.
func checkPaths(c *cobra.Command, arguments []string) (refused error) {
	check := func(name string, paths ...string) {
		checkPath := input.CheckLocalPath
		if slices.Contains(bucketCommands, c.CommandPath()) && (name == "--archive" || !strings.HasPrefix(name, "--")) {
			checkPath = storage.Check
		}
		for _, path := range paths {
			if err := checkPath(path); err != nil && refused == nil {
				refused = usage("%s: %s", name, err)
			}
		}
	}
	for position, argument := range arguments {
		if word := pathArgument(c, position); word != "" && !(c.CommandPath() == "nexus import" && boltcopy.IsURL(argument)) {
			if argument == "" {
				return usage("%s is empty: give it a value", word)
			}
			check(word, argument)
		}
	}
	c.Flags().Visit(func(flag *pflag.Flag) {
		if !isPathFlag(c, flag.Name) {
			return
		}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			check("--"+flag.Name, list.GetSlice()...)
		} else {
			check("--"+flag.Name, flag.Value.String())
		}
	})
	return refused
}
