package cli

import (
	"cmp"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// This file writes manual pages from the help texts of a tree of commands. It must never know a command by name.

// manCommand returns the hidden command that writes the pages of the tree that it is added to.
func manCommand() *cobra.Command {
	return &cobra.Command{
		Use: "man DIR", Short: "Write a manual page for each command", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, arguments []string) error {
			if err := os.MkdirAll(arguments[0], 0o755); err != nil {
				return err
			}
			return write(c.Root(), arguments[0])
		},
	}
}

func write(c *cobra.Command, dir string) error {
	page := fmt.Sprintf(".TH %s 1 \"\" %q\n.ad l\n.nh\n.SH NAME\n%s \\- %s\n.SH SYNOPSIS\n.B %s\n.SH DESCRIPTION\n%s",
		strings.ToUpper(nameOf(c)), c.Root().Name(), escape(nameOf(c)), escape(c.Short), escape(c.UseLine()), lines(cmp.Or(c.Long, c.Short+".")))
	if c.HasAvailableSubCommands() {
		page += ".SH COMMANDS\n"
	}
	for _, sub := range c.Commands() {
		if !sub.IsAvailableCommand() {
			continue
		}
		page += fmt.Sprintf(".TP\n.BR %s (1)\n%s", escape(nameOf(sub)), lines(sub.Short))
		if err := write(sub, dir); err != nil {
			return err
		}
	}
	page += options("OPTIONS", c.NonInheritedFlags()) + options("GLOBAL OPTIONS", c.InheritedFlags())
	if c.HasExample() {
		page += ".SH EXAMPLES\n.nf\n" + lines(c.Example) + ".fi\n"
	}
	if c.HasParent() {
		page += ".SH SEE ALSO\n.BR " + escape(nameOf(c.Parent())) + " (1)\n"
	}
	return os.WriteFile(filepath.Join(dir, nameOf(c)+".1"), []byte(page), 0o644)
}

func options(title string, flags *pflag.FlagSet) string {
	if !flags.HasAvailableFlags() {
		return ""
	}
	section := ".SH " + title + "\n"
	flags.VisitAll(func(f *pflag.Flag) {
		if f.Hidden {
			return
		}
		names := "--" + f.Name
		if f.Shorthand != "" {
			names = "-" + f.Shorthand + ", " + names
		}
		kind, usage := pflag.UnquoteUsage(f)
		switch f.DefValue {
		case "", "0", "0s", "false", "[]":
		default:
			usage += " (default: " + f.DefValue + ")"
		}
		section += fmt.Sprintf(".TP\n\\fB%s\\fR \\fI%s\\fR\n%s", escape(names), escape(kind), lines(usage))
	})
	return section
}

func nameOf(c *cobra.Command) string { return strings.ReplaceAll(c.CommandPath(), " ", "-") }

var escape = strings.NewReplacer(`\`, `\e`, "-", `\-`, "'", `\(aq`, `"`, `\(dq`, "\t", "    ").Replace

// lines returns a text of which roff takes no line for a request.
func lines(text string) string {
	return strings.ReplaceAll("\n"+escape(strings.TrimRight(text, "\n")), "\n.", "\n\\&.")[1:] + "\n"
}
