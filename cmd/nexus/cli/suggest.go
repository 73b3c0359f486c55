package cli

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/hivellm/nexus/graph/value"
)

// maxSuggestions bounds the alternatives in one error message.
const maxSuggestions = 3

// synonyms maps the names that other tools use to the commands that do the same here.
var synonyms = map[string][]string{
	"list": {"ls", "members"}, "ls": {"members"}, "get": {"show"}, "describe": {"show"}, "info": {"show", "status"},
	"add": {"create", "invite"}, "new": {"create", "init"}, "create": {"init"},
	"rm": {"delete", "revoke", "remove"}, "remove": {"delete", "revoke"}, "delete": {"revoke", "remove"}, "drop": {"delete"},
	"start": {"serve"}, "run": {"serve", "query"}, "cypher": {"query", "shell"}, "load": {"import"}, "dump": {"export"},
}

// addSuggestions makes the errors about unknown commands and flags below root name the closest valid ones.
func addSuggestions(root *cobra.Command) {
	root.SetFlagErrorFunc(explainFlagError)
	visitCommands(root, func(c *cobra.Command) {
		if c.HasSubCommands() {
			c.Args = rejectUnknownCommand
		}
	})
}

// visitCommands calls visit for a command and all its descendants.
func visitCommands(c *cobra.Command, visit func(*cobra.Command)) {
	visit(c)
	for _, sub := range c.Commands() {
		visitCommands(sub, visit)
	}
}

// rejectUnknownCommand validates the arguments of a command that has subcommands: any argument is an unknown command.
func rejectUnknownCommand(c *cobra.Command, arguments []string) error {
	if len(arguments) == 0 {
		return nil
	}
	return fmt.Errorf("unknown command %q for %q%s", arguments[0], c.CommandPath(), didYouMean(similarCommands(c, arguments[0])))
}

// similarCommands returns the command lines that the user may have meant by a word after parent.
func similarCommands(parent *cobra.Command, word string) (paths []string) {
	var names []string
	for _, sub := range parent.Commands() {
		if !sub.Hidden {
			names = append(names, sub.Name())
		}
	}
	matches := slices.DeleteFunc(slices.Clone(synonyms[word]), func(name string) bool { return !slices.Contains(names, name) })
	if len(matches) == 0 {
		matches = closest(word, names)
	}
	for _, name := range matches {
		paths = append(paths, parent.CommandPath()+" "+name)
	}
	if len(paths) == 0 { // the command may exist elsewhere, as "status" does under "cluster"
		visitCommands(parent.Root(), func(c *cobra.Command) {
			if c.Name() == word && !c.Hidden {
				paths = append(paths, c.CommandPath())
			}
		})
	}
	return paths
}

// explainFlagError adds suggestions to the error about an unknown flag.
func explainFlagError(c *cobra.Command, err error) error {
	unknown, ok := errors.AsType[*pflag.NotExistError](err)
	if !ok {
		return err
	}
	if c.HasSubCommands() && c.Flags().NArg() > 0 { // the flag belongs to a command that was mistyped
		return rejectUnknownCommand(c, c.Flags().Args())
	}
	word := unknown.GetSpecifiedName()
	if letters := unknown.GetSpecifiedShortnames(); letters != "" { // such as -database
		word, _, _ = strings.Cut(letters, "=")
	}
	var names []string
	c.Flags().VisitAll(func(flag *pflag.Flag) {
		if !flag.Hidden {
			names = append(names, flag.Name)
		}
	})
	matches := closest(word, names)
	for i := range matches {
		matches[i] = "--" + matches[i]
	}
	return fmt.Errorf("%w%s", err, didYouMean(matches))
}

func didYouMean(alternatives []string) string {
	if len(alternatives) == 0 {
		return ""
	}
	return "\n  did you mean: " + strings.Join(alternatives[:min(len(alternatives), maxSuggestions)], " or ")
}

// closest returns the names with the smallest edit distance to word, if that is small enough for a typing error.
// Otherwise it returns the names that word abbreviates or extends.
func closest(word string, names []string) (matches []string) {
	word = strings.ToLower(word)
	best := min(2, (len(word)+1)/3)
	for _, name := range names {
		switch distance, _ := value.EditDistance([]byte(word), []byte(name), best); {
		case distance < best:
			best = distance
			matches = []string{name}
		case distance == best:
			matches = append(matches, name)
		}
	}
	if len(matches) > 0 || word == "" {
		return matches
	}
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !strings.HasPrefix(name, word) && !strings.HasPrefix(word, name)
	})
}
