package fulltext

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"github.com/hivellm/nexus/scripts/test/seed"
)

// plainScores computes BM25 from the texts: for each entity the sum over all fields and words.
func plainScores(documents map[uint64][]Text, fields int, query []string) map[uint64]float64 {
	scores := map[uint64]float64{}
	for field := range fields {
		words := map[uint64][]string{}
		total := 0
		for id, has := range documents {
			for _, t := range has {
				if t.Field == field {
					words[id] = append(words[id], strings.Fields(t.Text)...)
				}
			}
			total += len(words[id])
			if len(words[id]) == 0 {
				delete(words, id)
			}
		}
		average := float64(total) / float64(len(words))
		for _, word := range query {
			frequencies := map[uint64]float64{}
			for id, all := range words {
				for _, w := range all {
					if w == word {
						frequencies[id]++
					}
				}
			}
			idf := math.Log(1 + (float64(len(words)-len(frequencies))+0.5)/(float64(len(frequencies))+0.5))
			for id, f := range frequencies {
				scores[id] += idf * f / (f + 1.2*(1-0.75+0.75*float64(len(words[id]))/average))
			}
		}
	}
	return scores
}

// drawTexts draws texts of words w0, w1, … in which the first ones are the most frequent.
func drawTexts(t *rapid.T, fields, vocabulary int) []Text {
	var all []Text
	for range rapid.IntRange(0, 3).Draw(t, "texts") {
		var words []string
		for range rapid.IntRange(0, 20).Draw(t, "words") {
			words = append(words, drawWord(t, vocabulary))
		}
		all = append(all, Text{rapid.IntRange(0, fields-1).Draw(t, "field"), strings.Join(words, " ")})
	}
	return all
}

func drawWord(t *rapid.T, vocabulary int) string {
	return fmt.Sprintf("w%d", min(rapid.IntRange(0, vocabulary).Draw(t, "a"), rapid.IntRange(0, vocabulary).Draw(t, "b")))
}

// TestSearch_RanksByBM25 adds, changes and removes random documents, freezes versions, and compares each with plain BM25.
func TestSearch_RanksByBM25(t *testing.T) {
	seed.Check(t, func(rt *rapid.T) {
		type version struct {
			index     Index
			documents map[uint64][]Text
		}
		fields := rapid.IntRange(1, 3).Draw(rt, "fields")
		vocabulary := rapid.SampledFrom([]int{3, 40}).Draw(rt, "vocabulary")
		x, err := New(Config{Fields: []string{"a", "b", "c"}[:fields]})
		if err != nil {
			rt.Fatal(err)
		}
		var kept []version
		documents, token := map[uint64][]Text{}, uint64(1)
		for range rapid.IntRange(1, 300).Draw(rt, "moves") {
			id := rapid.Uint64Range(0, 400).Draw(rt, "id")
			has := drawTexts(rt, fields, vocabulary)
			x.Move(id, documents[id], has, token, nil)
			if documents[id] = has; len(has) == 0 {
				delete(documents, id)
			}
			if rapid.IntRange(0, 50).Draw(rt, "freeze") == 0 {
				copied := map[uint64][]Text{}
				maps.Copy(copied, documents)
				kept = append(kept, version{x, copied})
				token++
			}
		}
		var query []string
		for range rapid.IntRange(1, 6).Draw(rt, "query") {
			query = append(query, drawWord(rt, vocabulary))
		}
		limit := rapid.IntRange(0, 20).Draw(rt, "limit")
		for _, v := range append(kept, version{x, documents}) {
			if v.index.Len() != uint64(len(v.documents)) {
				rt.Fatalf("%d entities, want %d", v.index.Len(), len(v.documents))
			}
			checkScores(rt, &v.index, plainScores(v.documents, fields, query), strings.Join(query, " "), limit)
		}
	})
}

func checkScores(t *rapid.T, x *Index, want map[uint64]float64, query string, limit int) {
	q, err := x.ParseQuery(query, "")
	if err != nil {
		t.Fatal(err)
	}
	all, err := x.Search(q, 0, nil)
	if err != nil {
		t.Fatal(err)
	}
	if len(all) != len(want) {
		t.Fatalf("%s: %d hits, want %d", query, len(all), len(want))
	}
	for i, h := range all {
		if math.Abs(h.Score-want[h.ID]) > 1e-9 {
			t.Fatalf("%s: entity %d has score %v, want %v", query, h.ID, h.Score, want[h.ID])
		}
		if i > 0 && cmp.Or(cmp.Compare(all[i-1].Score, h.Score), cmp.Compare(h.ID, all[i-1].ID)) <= 0 {
			t.Fatalf("%s: %v is before %v", query, all[i-1], h)
		}
	}
	some, err := x.Search(q, limit, nil)
	if err != nil {
		t.Fatal(err)
	}
	if limit > 0 {
		all = all[:min(limit, len(all))]
	}
	if !slices.Equal(some, all) {
		t.Fatalf("%s: at most %d: got %v, want %v", query, limit, some, all)
	}
}
