package neo4j

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"slices"
	"strings"
)

// Case is a query with what it needs. A file has one in each line, as JSON.
type Case struct {
	// Kind groups the cases in a report.
	Kind string `json:"kind"`
	// Setup makes the graph, from an empty one.
	Setup      []string `json:"setup,omitempty"`
	Query      string   `json:"query"`
	Parameters *Value   `json:"parameters,omitempty"`
	// Arguments are constant expressions. The parameter $a is the list of their values.
	Arguments []string `json:"arguments,omitempty"`
	// After has further queries. What Query changes in the graph is compared without them.
	After []string `json:"after,omitempty"`
	// Rollback runs Query and After in a transaction that is rolled back, which is faster than a new Setup.
	Rollback bool `json:"rollback,omitempty"`
	// Ordered is true if the order of the rows counts.
	Ordered bool `json:"ordered,omitempty"`
	// SortedBy has the columns that decide that order, unless all do. Rows that are equal in them may come in any order.
	SortedBy []int `json:"sortedBy,omitempty"`
	// Neo4j has the recorded answers to Query and After.
	Neo4j []Answer `json:"neo4j,omitempty"`
}

// String returns the query with its parameters.
func (c *Case) String() string {
	text := c.Query
	if c.Arguments != nil {
		text += " with $a = [" + strings.Join(c.Arguments, ", ") + "]"
	}
	if c.Parameters != nil {
		text += " with " + string(*c.Parameters)
	}
	return text
}

// sortTies sorts the rows as far as the query leaves their order open.
func (c *Case) sortTies(rows []Value) {
	if !c.Ordered {
		slices.Sort(rows)
	}
	if c.SortedBy == nil {
		return
	}
	key := func(row Value) (key Value) {
		cells := row.decode().([]any)
		for _, column := range c.SortedBy {
			key += ValueOf(cells[column]) + ","
		}
		return key
	}
	for len(rows) > 0 {
		first, end := key(rows[0]), 1
		for end < len(rows) && key(rows[end]) == first {
			end++
		}
		slices.Sort(rows[:end])
		rows = rows[end:]
	}
}

// Answer is the result of a query, or the code of its error.
type Answer struct {
	Columns  []string       `json:"columns,omitempty"`
	Rows     []Value        `json:"rows,omitempty"`
	Counters map[string]int `json:"counters,omitempty"`
	Error    string         `json:"error,omitempty"`
	// Changes is what the query of a case has done to the graph, also if it has failed.
	Changes []Value `json:"changes,omitempty"`
	// Message is not compared. It can narrow an allowance.
	Message string `json:"message,omitempty"`
}

// ReadCases reads a file of cases.
func ReadCases(path string) (cases []Case, err error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	for decoder := json.NewDecoder(bufio.NewReader(file)); ; {
		var c Case
		if err := decoder.Decode(&c); err == io.EOF {
			return cases, nil
		} else if err != nil {
			return nil, err
		}
		for i := range c.Neo4j {
			if i > 0 || !c.Ordered {
				slices.Sort(c.Neo4j[i].Rows)
			}
		}
		cases = append(cases, c)
	}
}

// WriteCases replaces a file of cases.
func WriteCases(path string, cases []Case) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	for i := range cases {
		if err := encoder.Encode(&cases[i]); err != nil {
			return err
		}
	}
	return os.WriteFile(path, text.Bytes(), 0o644)
}
