package model

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
)

// Step is a statement of a concurrent transaction. It returns one integer.
type Step struct {
	Query  string
	Writes bool
	// Run changes a database, and returns the result.
	Run func(Database) int
}

// Transaction is what a client has seen.
type Transaction struct {
	Steps   []Step
	Results []int
	// Committed says that the commit was acknowledged, and Unknown that it may have happened.
	Committed, Unknown bool
}

// The steps of one race share few keys and values, so that they meet.
const raceKeys, raceValues = 4, 8

// DrawStep returns a step on the items from a key on.
func DrawStep(random *rand.Rand, first int, text string) Step {
	key, value := first+random.IntN(raceKeys), random.IntN(raceValues)
	count := func(d Database, counts func(key int, item Item) bool) (n int) {
		for key, item := range d.Items {
			if counts(key, item) {
				n++
			}
		}
		return n
	}
	match, isKey := fmt.Sprintf("MATCH (n:Item {k: %d})", key), func(k int, _ Item) bool { return k == key }
	switch random.IntN(8) {
	case 0:
		return Step{match + " RETURN sum(n.v)", false, func(d Database) int { return d.Items[key].Value }}
	case 1, 2: // many look-ups by a property
		query := fmt.Sprintf("UNWIND range(%d, 1, -1) AS v MATCH (n:Item {v: v}) RETURN count(n)", raceValues)
		return Step{query, false, func(d Database) int {
			return count(d, func(_ int, item Item) bool { return item.Value >= 1 && item.Value <= raceValues })
		}}
	case 3:
		query := fmt.Sprintf("MERGE (n:Item {k: %d}) ON CREATE SET n.v = 0, n.text = '%s' RETURN n.v", key, text)
		return Step{query, true, func(d Database) int {
			if _, exists := d.Items[key]; !exists {
				d.Items[key] = Item{Text: text}
			}
			return d.Items[key].Value
		}}
	case 4:
		return Step{match + " DETACH DELETE n RETURN count(*)", true, func(d Database) int {
			defer delete(d.Items, key)
			maps.DeleteFunc(d.Links, func(ends [2]int, _ int) bool { return ends[0] == key || ends[1] == key })
			return count(d, isKey)
		}}
	case 5:
		return Step{match + " SET n.v = n.v + 1 RETURN sum(n.v)", true, func(d Database) int {
			if item, exists := d.Items[key]; exists {
				d.Items[key] = Item{item.Value + 1, item.Text}
			}
			return d.Items[key].Value
		}}
	}
	return Step{match + fmt.Sprintf(" SET n.v = %d RETURN count(n)", value), true, func(d Database) int {
		if item, exists := d.Items[key]; exists {
			d.Items[key] = Item{value, item.Text}
		}
		return count(d, isKey)
	}}
}

// SerialOutcomes returns the contents after each serial order that explains the results: of all transactions that were committed,
// and any of those that may have been. There is none if they were not serializable.
func SerialOutcomes(before Content, database string, transactions []Transaction) (outcomes []Content) {
	if !slices.ContainsFunc(transactions, func(t Transaction) bool { return t.Committed }) {
		outcomes = append(outcomes, before)
	}
	for i, t := range transactions {
		if !t.Committed && !t.Unknown {
			continue
		}
		var results []int
		after := before.With(database, func(d Database) {
			for _, step := range t.Steps {
				results = append(results, step.Run(d))
			}
		})
		if slices.Equal(results, t.Results) {
			outcomes = append(outcomes, SerialOutcomes(after, database, slices.Delete(slices.Clone(transactions), i, i+1))...)
		}
	}
	return outcomes
}
