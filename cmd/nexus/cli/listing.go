package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	"github.com/hivellm/nexus/cmd/nexus/client"
	"github.com/hivellm/nexus/cmd/nexus/output"
)

// fetch sends a request to the cluster.
func (p *program) fetch(ctx context.Context, method, path string, body any) ([]byte, error) {
	cluster, err := p.client()
	if err != nil {
		return nil, err
	}
	return cluster.Do(ctx, method, path, body)
}

// list prints a named list in the response to a GET.
func (p *program) list(ctx context.Context, path, name string, columns []string) error {
	answer, err := p.fetch(ctx, http.MethodGet, path, nil)
	if err != nil {
		return err
	}
	return p.printer().Data(answer, func() (output.Table, error) { return listTable(answer, name, columns) })
}

// listAll is list for the items of all cells, which the first column tells apart.
func (p *program) listAll(ctx context.Context, path, name string, columns []string) error {
	cluster, err := p.client()
	if err != nil {
		return err
	}
	items, missing := client.ListAll(ctx, cluster, path, name, valueOfColumn(columns[0]))
	return p.printAll(items, missing, name, columns)
}

func valueOfColumn(column string) func(json.RawMessage) string {
	return func(item json.RawMessage) string {
		tree, _ := output.ParseTree(item) // it was decoded before
		return tree.Member(column).Cell()
	}
}

// printAll prints the items of all cells. missing says why the list is incomplete, or is nil.
func (p *program) printAll(items []json.RawMessage, missing error, name string, columns []string) error {
	if items == nil {
		return missing
	}
	if len(items) > 0 {
		columns = withCell(items[0], columns)
	}
	if err := p.printValue(map[string]any{name: items}, name, columns); err != nil || missing == nil {
		return err
	}
	return &partlyDone{missing.Error()}
}

// withCell adds the column of the cell for a tenant that has one.
func withCell(item []byte, columns []string) []string {
	var tenant struct{ Cell string }
	if json.Unmarshal(item, &tenant) != nil || tenant.Cell == "" || slices.Contains(columns, "cell") {
		return columns
	}
	return append(slices.Clip(columns), "cell")
}

// printObject sends a request and prints the object in the response.
func (p *program) printObject(ctx context.Context, method, path string, body any, columns []string) error {
	answer, err := p.fetch(ctx, method, path, body)
	if err != nil {
		return err
	}
	return p.printEncodedRow(answer, withCell(answer, columns))
}

// printRow prints an object that the command itself created.
func (p *program) printRow(value any, columns []string) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode the output: %w", err)
	}
	return p.printEncodedRow(text, columns)
}

func (p *program) printEncodedRow(answer []byte, columns []string) error {
	return p.printer().Data(answer, func() (output.Table, error) {
		tree, err := output.ParseTree(answer)
		return output.Table{Columns: columns, Rows: [][]string{cells(tree, columns)}}, err
	})
}

// printValue prints a value that the command itself created.
func (p *program) printValue(value any, name string, columns []string) error {
	text, err := json.Marshal(value)
	if err != nil {
		return fmt.Errorf("encode the output: %w", err)
	}
	return p.printer().Data(text, func() (output.Table, error) { return listTable(text, name, columns) })
}

func listTable(text []byte, name string, columns []string) (output.Table, error) {
	tree, err := output.ParseTree(text)
	if err != nil {
		return output.Table{}, err
	}
	table := output.Table{Columns: columns}
	for _, item := range tree.Member(name).Items {
		table.Rows = append(table.Rows, cells(item, columns))
	}
	return table, nil
}

func cells(item output.Tree, columns []string) []string {
	row := make([]string, 0, len(columns))
	for _, column := range columns {
		row = append(row, item.Member(column).Cell())
	}
	return row
}
