package show

import (
	"slices"

	"github.com/hivellm/nexus/graph/cypher/ast"
	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// Listing is something that SHOW lists. It is immutable.
type Listing struct {
	// Name is what follows SHOW, in the plural: "RANGE INDEXES".
	Name string
	// Columns are all columns in order. Brief holds the indexes of those that a command without YIELD returns.
	Columns []string
	Brief   []int
	// Starred holds the indexes of those that YIELD * returns.
	Starred []int
	// BriefInNeo4j is set where Neo4j returns more of them than programs written for Nexus expect.
	BriefInNeo4j []int
	// Schema: the listing is about the schema or the language, which needs the permission to read the schema.
	Schema bool
	// Graph: it depends on the database.
	Graph bool
	// Rows passes each row to yield, with a value for each column, and stops if yield returns an error. It lists only rows
	// with one of the names, or all if names is nil. Neither side keeps the slices.
	Rows func(c *fn.Context, names []string, yield func(row []value.Value) error) error
}

// Lookup finds a listing by the words after SHOW, in upper case and in the plural.
func Lookup(name string, cypher25 bool) (*Listing, bool) {
	l, ok := listings[name]
	if ok && cypher25 {
		return l.in25(), true
	} else if ok {
		return l.in5(), true
	}
	return nil, false
}

// column is a column of a listing of T. Without a value it is always null.
type column[T any] struct {
	name  string
	brief bool
	value func(T) value.Value
}

// source is what one or more listings are made from.
type source[T any] struct {
	schema  bool
	graph   bool
	columns []column[T]
	rows    func(c *fn.Context) []T
	// names returns the names by which a row can be chosen; nil if the listing takes none.
	names func(T) []string
}

// listing returns a listing of the rows that keep accepts; nil accepts all.
func (s source[T]) listing(name string, keep func(T) bool) *Listing {
	l := &Listing{Name: name, Schema: s.schema, Graph: s.graph}
	for i, column := range s.columns {
		l.Columns = append(l.Columns, column.name)
		l.Starred = append(l.Starred, i)
		if column.brief {
			l.Brief = append(l.Brief, i)
		}
	}
	l.Rows = func(c *fn.Context, names []string, yield func([]value.Value) error) error {
		row := make([]value.Value, len(s.columns))
		for _, one := range s.rows(c) {
			if keep != nil && !keep(one) || names != nil && !s.named(one, names) {
				continue
			}
			for i, column := range s.columns {
				if column.value != nil {
					row[i] = column.value(one)
				}
			}
			if err := yield(row); err != nil {
				return err
			}
		}
		return nil
	}
	return l
}

func (s source[T]) named(row T, names []string) bool {
	return slices.ContainsFunc(s.names(row), func(name string) bool { return slices.Contains(names, name) })
}

// without returns a listing that leaves out columns unless YIELD names them.
func (l *Listing) without(columns ...string) *Listing {
	l.Brief = slices.DeleteFunc(l.Brief, func(i int) bool { return slices.Contains(columns, l.Columns[i]) })
	return l
}

// listings holds all listings by name.
var listings = index(slices.Concat(indexListings(), constraintListings(), functionListings(), roleListings(), []*Listing{
	procedures.listing("PROCEDURES", nil),
	databases.listing("DATABASES", nil),
	databases.listing("DEFAULT DATABASES", isDefault).without("default", "home"),
	databases.listing("HOME DATABASES", isDefault).without("default", "home"),
	transactions.listing("TRANSACTIONS", nil),
	settings.listing("SETTINGS", nil),
	{Name: ast.Terminate, Columns: []string{"transactionId", "username", "message"}, Brief: []int{0, 1, 2}, Starred: []int{0, 1, 2}, Rows: terminate},
	users.listing("CURRENT USER", nil),
	privileges.listing("USER PRIVILEGES", nil),
	servers.listing("SERVERS", nil),
}))

func index(all []*Listing) map[string]*Listing {
	byName := make(map[string]*Listing, len(all))
	for _, l := range all {
		byName[l.Name] = l
	}
	return byName
}

func textOrNull(s string) value.Value {
	if s == "" {
		return value.Null
	}
	return value.String(s)
}

func texts(list ...string) value.Value {
	values := make([]value.Value, len(list))
	for i, one := range list {
		values[i] = value.String(one)
	}
	return value.List(values)
}

// constant returns the same value for each row.
func constant[T any](v value.Value) func(T) value.Value { return func(T) value.Value { return v } }
