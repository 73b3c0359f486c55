package shapes

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sort"
	"strings"
)

// column is a property of a table. Its values are int64 or string.
type column struct {
	key   string
	value func(row int) any
}

// table is the nodes of a label, which have their row as the property id, or the relationships of a type.
type table struct {
	name    string
	rows    int
	columns []column
	// from and to are set for relationships, and ends has the ids of their nodes.
	from, to *table
	ends     [][2]int
}

// dataset is a graph. Its tables of nodes come first.
type dataset struct {
	tables []*table
	// indexes are pairs of a label and a key, besides the unique ids.
	indexes [][2]string
	random  *rand.Rand
}

// generators make the graphs at a scale. The same scale gives the same graph.
var generators = map[string]func(*dataset, func(int) int){"forum": forum, "followers": followers, "hub": hub}

func generate(name string, scale float64) *dataset {
	d := &dataset{random: rand.New(rand.NewPCG(45, uint64(len(name))))}
	generators[name](d, func(n int) int { return max(int(float64(n)*scale), 20) })
	return d
}

func (d *dataset) nodes(label string, rows int, columns ...column) *table {
	id := column{"id", func(row int) any { return int64(row) }}
	d.tables = append(d.tables, &table{name: label, rows: rows, columns: append([]column{id}, columns...)})
	return d.tables[len(d.tables)-1]
}

// relationships draws pairs of nodes. It leaves out loops, and a second relationship between the same two nodes, since the peers
// treat those differently.
func (d *dataset) relationships(typ string, from, to *table, tries int, draw func(try int) (int, int), columns ...column) *table {
	t, seen := &table{name: typ, from: from, to: to, columns: columns}, map[[2]int]bool{}
	for try := range tries {
		a, b := draw(try)
		if !seen[[2]int{a, b}] && (from != to || a != b && !seen[[2]int{b, a}]) {
			seen[[2]int{a, b}], t.ends = true, append(t.ends, [2]int{a, b})
		}
	}
	slices.SortFunc(t.ends, func(a, b [2]int) int { return slices.Compare(a[:], b[:]) })
	t.rows, d.tables = len(t.ends), append(d.tables, t)
	return t
}

// skewed returns a function that draws rows by a power law.
func (d *dataset) skewed(rows int, exponent, offset float64) func() int {
	sums, order := make([]float64, rows), d.random.Perm(rows)
	for i, sum := 0, 0.0; i < rows; i++ {
		sum += math.Pow(float64(i)+offset, -exponent)
		sums[i] = sum
	}
	return func() int { return order[sort.SearchFloat64s(sums, d.random.Float64()*sums[rows-1])] }
}

func (d *dataset) evenly(t *table) func() int { return func() int { return d.random.IntN(t.rows) } }

func pairs(from, to func() int) func(int) (int, int) {
	return func(int) (int, int) { return from(), to() }
}

// eachTo gives each node one relationship.
func eachTo(to func() int) func(int) (int, int) { return func(row int) (int, int) { return row, to() } }

// scattered returns a number below a bound that looks random, and depends only on the row and the key.
func scattered(key string, row, below int) int {
	return rand.New(rand.NewPCG(uint64(row), uint64(len(key))<<8|uint64(key[0]))).IntN(below)
}

func number(key string, from, below int) column {
	return column{key, func(row int) any { return int64(from + scattered(key, row, below-from)) }}
}

// text is a prefix with the row or, if there are fewer values, with one of them.
func text(key, prefix string, values int) column {
	return column{key, func(row int) any {
		if values > 0 {
			row = scattered(key, row, values)
		}
		return fmt.Sprint(prefix, row)
	}}
}

// forum has people who write, answer, like and buy.
func forum(d *dataset, scaled func(int) int) {
	lands, towns := d.nodes("Land", 30, text("name", "land", 0)), d.nodes("Town", 600, text("name", "town", 0))
	fields, topics := d.nodes("Field", 30), d.nodes("Topic", 2000, text("name", "topic", 0))
	users := d.nodes("Member", scaled(20_000), text("name", "name", 1000), text("mail", "mail", 0), text("phone", "phone", 0), number("age", 18, 78))
	boards, threads := d.nodes("Board", scaled(8000)), scaled(90_000)
	posts := d.nodes("Post", threads+scaled(170_000), number("at", 0, 1e9), number("words", 0, 300), text("body", "the text of the post number ", 0))
	items := d.nodes("Item", scaled(10_000), text("name", "item", 0), number("price", 1, 500))
	d.nodes("Caller", users.rows/10, text("phone", "phone", 7*users.rows))
	modules := d.nodes("Module", 200)
	d.indexes = [][2]string{{"Member", "name"}, {"Member", "mail"}, {"Post", "at"}, {"Topic", "name"}, {"Land", "name"}}

	active, topic, board := d.skewed(users.rows, 0.6, 20), d.skewed(topics.rows, 0.9, 3), d.skewed(boards.rows, 0.5, 10)
	d.relationships("PART_OF", towns, lands, towns.rows, eachTo(d.skewed(lands.rows, 0.8, 1)))
	d.relationships("HOME", users, towns, users.rows, func(row int) (int, int) { return row, row * towns.rows / users.rows })
	d.relationships("KIND", topics, fields, topics.rows, eachTo(d.skewed(fields.rows, 0.8, 1)))
	friends := make([][]int, users.rows)
	for _, pair := range d.relationships("FRIEND", users, users, 10*users.rows, func(try int) (int, int) {
		if a := active(); try%2 == 0 { // neighbours make triangles
			return a, (a + 2*users.rows + d.random.IntN(81) - 40) % users.rows
		}
		return active(), active()
	}, number("since", 0, 1e9)).ends {
		friends[pair[0]], friends[pair[1]] = append(friends[pair[0]], pair[1]), append(friends[pair[1]], pair[0])
	}
	d.relationships("WATCHES", users, topics, 4*users.rows, pairs(d.evenly(users), topic))
	d.relationships("ADMITS", boards, users, 20*boards.rows, pairs(board, active))
	d.relationships("LISTS", boards, posts, threads, func(row int) (int, int) { return board(), row })
	thread, parents, authors := d.skewed(threads, 0.5, 10), make([]int, posts.rows), make([]int, posts.rows)
	for row := range authors {
		if authors[row] = active(); row < threads {
			continue
		}
		if parents[row] = thread(); row > threads && d.random.IntN(10) < 3 {
			parents[row] = threads + d.random.IntN(row-threads)
		}
		if circle := friends[authors[parents[row]]]; len(circle) > 0 && d.random.IntN(10) < 6 {
			authors[row] = circle[d.random.IntN(len(circle))]
		}
	}
	d.relationships("AUTHOR", posts, users, posts.rows, func(row int) (int, int) { return row, authors[row] })
	d.relationships("ANSWERS", posts, posts, posts.rows-threads, func(try int) (int, int) { return threads + try, parents[threads+try] })
	d.relationships("ABOUT", posts, topics, posts.rows*18/10, pairs(d.evenly(posts), topic))
	d.relationships("LIKED", users, posts, posts.rows*14/10, pairs(active, d.skewed(posts.rows, 0.5, 10)), number("at", 0, 1e9))
	d.relationships("ORDERED", users, items, 10*users.rows, pairs(active, d.skewed(items.rows, 0.8, 5)), number("amount", 1, 6))
	d.relationships("IMPORTS", modules, modules, 500, pairs(d.evenly(modules), d.evenly(modules)))
}

// followers has one type with most of the relationships.
func followers(d *dataset, scaled func(int) int) {
	lands, regions := d.nodes("Land", 3, text("name", "land", 0)), d.nodes("Region", 270)
	towns, sports := d.nodes("Town", 7000, text("name", "town", 0)), d.nodes("Sport", 41, text("name", "sport", 0))
	users := d.nodes("Member", scaled(100_000), text("name", "name", 0), text("team", "team", 2), number("age", 20, 60))
	d.relationships("PART_OF", regions, lands, regions.rows, eachTo(d.evenly(lands)))
	d.relationships("LIES_IN", towns, regions, towns.rows, eachTo(d.evenly(regions)))
	d.relationships("HOME", users, towns, users.rows, eachTo(d.skewed(towns.rows, 0.7, 5)))
	d.relationships("PLAYS", users, sports, users.rows*5/2, pairs(d.evenly(users), d.evenly(sports)))
	d.relationships("TRACKS", users, users, 24*users.rows, pairs(d.evenly(users), d.skewed(users.rows, 0.6, 5)))
}

// hub has a channel, number 1, with all viewers. The others have about 50.
func hub(d *dataset, scaled func(int) int) {
	channels, viewers := d.nodes("Channel", 1000), d.nodes("Viewer", scaled(500_000))
	d.relationships("SUBSCRIBED", viewers, channels, viewers.rows*11/10, func(try int) (int, int) {
		if try < viewers.rows {
			return try, 1
		}
		return d.random.IntN(viewers.rows), d.random.IntN(channels.rows)
	})
}

func (c column) isText() bool {
	_, is := c.value(0).(string)
	return is
}

// schema returns Nexus's statements for the indexes.
func (d *dataset) schema() (statements []string) {
	for _, t := range d.tables {
		if t.from == nil {
			statements = append(statements, "CREATE CONSTRAINT FOR (n:"+t.name+") REQUIRE n.id IS UNIQUE")
		}
	}
	for _, index := range d.indexes {
		statements = append(statements, "CREATE INDEX FOR (n:"+index[0]+") ON (n."+index[1]+")")
	}
	return statements
}

// writeCSV writes a file for each table, with neo4j-admin's header.
func (d *dataset) writeCSV(folder string) error {
	for _, t := range d.tables {
		var header []string
		if t.from != nil {
			header = []string{":START_ID(" + t.from.name + ")", ":END_ID(" + t.to.name + ")"}
		}
		for _, c := range t.columns {
			header = append(header, c.key+map[bool]string{true: ":string", false: ":long"}[c.isText()])
		}
		if t.from == nil {
			header[0] = "id:ID(" + t.name + "){id-type:long}"
		}
		text := []byte(strings.Join(header, ",") + "\n")
		for row := range t.rows {
			if t.from != nil {
				text = fmt.Appendf(text, "%d,%d,", t.ends[row][0], t.ends[row][1])
			}
			for _, c := range t.columns {
				text = fmt.Appendf(text, "%v,", c.value(row))
			}
			text[len(text)-1] = '\n'
		}
		if err := os.WriteFile(filepath.Join(folder, t.name+".csv"), text, 0o600); err != nil {
			return err
		}
	}
	return nil
}
