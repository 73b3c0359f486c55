package fulltext

import "slices"

func newIndex(analyzer string, fields ...string) Index {
	x, err := New(Config{Analyzer: analyzer, Fields: fields})
	if err != nil {
		panic(err)
	}
	return x
}

func texts(all ...string) []Text {
	var has []Text
	for i, text := range all {
		if text != "" {
			has = append(has, Text{i, text})
		}
	}
	return has
}

// find returns all hits of a query, the best first, and checks that searches for some of them return the same ones.
func find(t interface {
	Fatalf(string, ...any)
	Helper()
}, x *Index, query string) []uint64 {
	t.Helper()
	q, err := x.ParseQuery(query, "")
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	hits, err := x.Search(q, 0, nil)
	if err != nil {
		t.Fatalf("%s: %v", query, err)
	}
	for _, limit := range []int{1, 3} {
		some, err := x.Search(q, limit, nil)
		if want := hits[:min(limit, len(hits))]; err != nil || !slices.Equal(some, want) {
			t.Fatalf("%s: at most %d: got %v, want %v (%v)", query, limit, some, want, err)
		}
	}
	ids := []uint64{}
	for _, h := range hits {
		ids = append(ids, h.ID)
	}
	return ids
}
