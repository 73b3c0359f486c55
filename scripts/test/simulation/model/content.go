// Package model says what a service should hold and allow, in plain maps. It follows the manual, and imports nothing of the
// product.
package model

import (
	"fmt"
	"maps"
	"slices"
)

// DefaultDatabase is the database that every tenant has.
const DefaultDatabase = "default"

// Item is a node with the label Item. Its key is the property k.
type Item struct {
	Value int
	Text  string
}

// Database is the content of one database.
type Database struct {
	Items map[int]Item
	// Links counts the relationships between two items.
	Links map[[2]int]int
	// Schema has the names of the indexes and constraints.
	Schema map[string]bool
	// Entities has the scope of each entity of the agents' memory.
	Entities map[string]string
	// Migrations has the numbers of the scripts in its record.
	Migrations map[int]bool
	Expiry     *Expiry
	Role       *Role
}

// Content is all data of a tenant, by the names of its databases. It is never changed: its methods return another.
type Content map[string]Database

// Empty returns the content of a new tenant.
func Empty() Content { return Content{}.With(DefaultDatabase) }

// With returns the content after some changes of a database, which is created if there is none.
func (c Content) With(database string, changes ...func(Database)) Content {
	next, old := maps.Clone(c), c[database]
	next[database] = Database{cloned(old.Items), cloned(old.Links), cloned(old.Schema), cloned(old.Entities), cloned(old.Migrations), old.Expiry.clone(), old.Role.clone()}
	for _, change := range changes {
		change(next[database])
	}
	return next
}

// cloned never returns nil.
func cloned[K comparable, V any](m map[K]V) map[K]V { return maps.Collect(maps.All(m)) }

// Without returns the content without a database.
func (c Content) Without(database string) Content {
	next := maps.Clone(c)
	delete(next, database)
	return next
}

// Databases returns the names of the databases, in order.
func (c Content) Databases() []string { return slices.Sorted(maps.Keys(c)) }

// Nodes counts the nodes of all databases.
func (c Content) Nodes() (count int) {
	for _, d := range c {
		count += len(d.Items) + len(d.Entities)
	}
	return count
}

// Dump is the query whose rows are the lines of a database, other than those of its schema. Its last part uses an index, if
// there is one.
const Dump = `MATCH (n) RETURN CASE WHEN n:Item THEN 'item ' + n.k + ' ' + n.v + ' ' + size(n.text) + ' ' + right(n.text, 8)
  ELSE 'entity ' + coalesce(n.name, labels(n)[0]) END AS line
UNION ALL MATCH (a)-[r]->(b) WHERE type(r) <> 'VISIT' RETURN 'link ' + a.k + ' ' + b.k AS line
UNION ALL MATCH (n:Item) WHERE n.v > 0 RETURN 'updated ' + count(n) AS line`

// Lines describes the content in sorted lines, each of which begins with its database.
func (c Content) Lines() (lines []string) {
	for name, d := range c {
		add := func(format string, args ...any) { lines = append(lines, name+": "+fmt.Sprintf(format, args...)) }
		updated := 0
		for key, item := range d.Items {
			add("item %d %d %d %s", key, item.Value, len(item.Text), item.Text[len(item.Text)-8:])
			updated += min(item.Value, 1)
		}
		add("updated %d", updated)
		for ends, count := range d.Links {
			for range count {
				add("link %d %d", ends[0], ends[1])
			}
		}
		for definition := range d.Schema {
			add("schema %s", definition)
		}
		for number := range d.Migrations {
			add("migration %d", number)
		}
		for entity := range d.Entities {
			add("entity %s", entity)
		}
		for _, line := range d.Role.lines() {
			add("%s", line)
		}
	}
	slices.Sort(lines)
	return lines
}

// Difference says how some sorted lines differ from the content.
func (c Content) Difference(lines []string) string {
	var missing []string
	extra := slices.Clone(lines)
	for _, line := range c.Lines() {
		if at, found := slices.BinarySearch(extra, line); found {
			extra = slices.Delete(extra, at, at+1)
		} else {
			missing = append(missing, line)
		}
	}
	return fmt.Sprintf("%d missing %q, %d extra %q", len(missing), missing[:min(3, len(missing))], len(extra), extra[:min(3, len(extra))])
}
