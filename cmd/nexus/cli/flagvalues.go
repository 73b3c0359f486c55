package cli

import (
	"cmp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// takesEmptyValue reports whether an empty value has a meaning of its own for a flag, which is "none". That includes the flags of
// "nexus serve" that override a setting of a section, such as --bolt.listen.
func takesEmptyValue(flag *pflag.Flag) bool {
	return strings.Contains(flag.Name, ".") || slices.Contains([]string{"allow", "history", "labels", "permissions"}, flag.Name)
}

// checkEmptyFlags refuses a flag that is given without a value, as happens with a variable that is not set. Taking it for an absent
// flag would reach another cluster, tenant or database, or write a backup without encryption.
func checkEmptyFlags(c *cobra.Command) (refused error) {
	c.Flags().Visit(func(flag *pflag.Flag) {
		values := []string{flag.Value.String()}
		if list, ok := flag.Value.(pflag.SliceValue); ok {
			values = list.GetSlice()
		} else if flag.Value.Type() != "string" { // its own parser has seen the value
			return
		}
		empty := len(values) == 0 || slices.ContainsFunc(values, func(v string) bool { return strings.TrimSpace(v) == "" })
		if empty && refused == nil && !takesEmptyValue(flag) {
			refused = usage("--%s is empty: give it a value, or leave it out", flag.Name)
		}
	})
	return refused
}

// checkLostValues refuses a command line of which the parser would drop a value: it keeps only the last of several values for one
// text, and only the first line of a list. The format of the output and the settings of "nexus serve" may be overridden.
func checkLostValues(c *cobra.Command, line []string) error {
	if c.DisableFlagParsing { // the completion's request has an unfinished command line
		return nil
	}
	flags := pflag.NewFlagSet(c.Name(), pflag.ContinueOnError)
	flags.AddFlagSet(c.Flags())
	var refused error
	seen := map[string]string{}
	err := flags.ParseAll(line, func(flag *pflag.Flag, value string) error {
		earlier, repeated := seen[flag.Name]
		seen[flag.Name] = value
		switch kind := flag.Value.Type(); {
		case kind == "stringSlice" && strings.Contains(strings.TrimSpace(value), "\n"):
			refused = usage("--%s has several lines: separate its values with commas", flag.Name)
		case kind == "string" && repeated && earlier != value && flag.Name != "output" && c.Name() != "serve":
			refused = usage("--%s is given twice, with different values: it takes one", flag.Name)
		}
		return nil
	})
	return cmp.Or(refused, err)
}
