package bench

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/cmd/nexus/bench/load"
)

const (
	documentBatch = 250
	// searchTolerance is the share of hits that may be missed: indexes of vectors are approximate, and those of texts may stem.
	searchTolerance = 0.2
)

var awaitIndexes = load.Statement{Name: "await-indexes", Text: "CALL db.awaitIndexes(300)"}

// byVector is scored by its recall of the exact nearest vectors.
func byVector(size Size) *Workload {
	set := newVectorSet(size.Documents, size.Dimensions)
	w := searches("CALL db.index.vector.queryNodes('vectors', 10, $sought) YIELD node RETURN node.n", set.queries,
		func(query uint64) []int { return set.exact(set.queries[query]) })
	w.Data = Data{
		Name: "vectors",
		Fill: batches("fill-vectors", "CREATE (:Vector {n: row.n, v: row.v})", size.Documents, documentBatch, func(i int) Row {
			return Row{"n": i, "v": set.vectors[i]}
		}),
		Index: []load.Statement{{Name: "index-vectors", Text: fmt.Sprintf(
			"CREATE VECTOR INDEX vectors FOR (v:Vector) ON v.v OPTIONS {indexConfig: {`vector.dimensions`: %d}}", size.Dimensions)}, awaitIndexes},
	}
	return w
}

// byWords takes any text with one of the words for a right hit, since servers rank differently.
func byWords(size Size) *Workload {
	texts, sought := newTexts(size.Documents)
	having := map[string][]int{}
	for i, text := range texts {
		for word := range strings.FieldsSeq(text) {
			having[word] = append(having[word], i)
		}
	}
	w := searches("CALL db.index.fulltext.queryNodes('texts', $sought, {limit: 10}) YIELD node RETURN node.n", sought, func(query uint64) []int {
		first, second, _ := strings.Cut(sought[query], " ")
		return slices.Concat(having[first], having[second])
	})
	w.Data = Data{
		Name: "texts",
		Fill: batches("fill-texts", "CREATE (:Text {n: row.n, text: row.text})", size.Documents, documentBatch, func(i int) Row {
			return Row{"n": i, "text": texts[i]}
		}),
		Index: []load.Statement{{Name: "index-texts", Text: "CREATE FULLTEXT INDEX texts FOR (t:Text) ON EACH [t.text]"}, awaitIndexes},
	}
	return w
}

// searches returns a workload that takes turns with what is sought. right returns the documents that are hits of a query.
func searches[T any](text string, sought []T, right func(query uint64) []int) *Workload {
	w := &Workload{variety: uint64(len(sought)), tolerance: searchTolerance,
		score: func(query uint64, rows [][]string) float64 { return recall(rows, right(query)) }}
	for _, one := range sought {
		w.statements = append(w.statements, load.Statement{Text: text, Parameters: map[string]any{"sought": one}})
	}
	return w
}

// recall returns the share of an answer's places that right documents take.
func recall(rows [][]string, right []int) float64 {
	unseen := map[string]bool{}
	for _, document := range right {
		unseen[strconv.Itoa(document)] = true
	}
	all := len(unseen)
	places := max(len(rows), min(nearest, len(unseen)))
	if places == 0 {
		return 1
	}
	for _, row := range rows {
		delete(unseen, strings.Join(row, " "))
	}
	return float64(all-len(unseen)) / float64(places)
}
