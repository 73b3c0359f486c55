package cli

import (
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
