package cli

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"text/tabwriter"

	sources "github.com/hivellm/nexus/api/transfer/source"
)

// showPlan prints the options that say what the files become, and the notes. With columns it begins with those of each table.
func (r *importRun) showPlan(plan *sources.Plan, columns bool) {
	if columns {
		for _, table := range plan.Tables {
			showColumns(r.notes, table)
		}
	}
	for _, line := range plan.Mapping {
		fmt.Fprintln(r.notes, "mapping:", line)
	}
	r.showNotes(plan.Notes)
}

func (r *importRun) showNotes(notes []string) {
	for _, line := range notes {
		fmt.Fprintln(r.notes, "note:", line)
	}
}

func showColumns(out io.Writer, table sources.TableMapping) {
	if table.File != "" {
		fmt.Fprintf(out, "%s: ", quotedIfOdd(table.File))
	}
	switch {
	case table.Problem != "":
		fmt.Fprintln(out, "undecided:", table.Problem)
	case table.From != nil:
		fmt.Fprintf(out, "a relationship for each row (%d)\n", table.Rows)
	default:
		fmt.Fprintf(out, "a node for each row (%d)\n", table.Rows)
	}
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	for i, c := range table.Columns {
		if i == 0 {
			fmt.Fprintln(w, "  column\ttype\tbecomes\tvalues")
		}
		fmt.Fprintf(w, "  %s\t%s\t%s\t%s\n", quotedIfOdd(c.Name), c.Type, quotedIfOdd(columnRoles(table, c)), strings.Trim(fmt.Sprintf("%q", table.Samples[i]), "[]"))
	}
	fmt.Fprintln(w)
	w.Flush()
}

// quotedIfOdd keeps the control characters of a file from the terminal.
func quotedIfOdd(text string) string {
	if strings.ContainsFunc(text, func(r rune) bool { return !strconv.IsPrint(r) }) {
		return strconv.Quote(text)
	}
	return text
}

func columnRoles(table sources.TableMapping, c sources.ColumnMapping) string {
	switch {
	case table.From != nil && table.From.Column == c.Name:
		return "start " + table.From.Target
	case table.To != nil && table.To.Column == c.Name:
		return "end " + table.To.Target
	case table.TypeColumn == c.Name:
		return "type"
	case table.LabelColumn == c.Name:
		return "labels"
	}
	roles := "not stored"
	if c.Property != "" {
		roles = "." + c.Property
	}
	if table.ID == c.Name {
		roles += ", id"
	}
	for _, link := range table.Links {
		if link.Column == c.Name {
			roles += ", link to " + link.Target
		}
	}
	return roles
}
