package fulltext

import (
	"math"
	"slices"
	"testing"
)

func library() Index {
	x := newIndex("", "title", "body")
	for id, has := range [][]Text{
		texts("Moby Dick", "Call me Ishmael. The whale is white."),
		texts("White Fang", "Dark spruce forest frowned on either side of the frozen waterway."),
		texts("The Sea Wolf", "I scarcely know where to begin. The sea, the sea!"),
		texts("", "wolf and whale, whale and wolf"),
		texts("Wölfe", ""),
	} {
		x.Move(uint64(id), nil, has, 1, nil)
	}
	return x
}

func TestSearch_Syntax(t *testing.T) {
	x := library()
	for _, c := range []struct {
		query string
		want  []uint64
	}{
		{"whale", []uint64{0, 3}},
		{"WHALE", []uint64{0, 3}},
		{"whale wolf", []uint64{0, 2, 3}},
		{"whale AND wolf", []uint64{3}},
		{"whale && wolf", []uint64{3}},
		{"+whale white", []uint64{0, 3}},
		{"whale -wolf", []uint64{0}},
		{"whale NOT wolf", []uint64{0}},
		{"whale !wolf", []uint64{0}},
		{"white OR wolf AND sea", []uint64{2}},
		{"whale AND NOT wolf", []uint64{0}},
		{"whale OR NOT wolf", []uint64{0}},
		{"wolf AND (fang OR whale)", []uint64{3}},
		{"- whale", []uint64{0, 3}},
		{"-wolf", nil},
		{"*:* -wolf", []uint64{0, 1, 4}},
		{"*", []uint64{0, 1, 2, 3, 4}},
		{"title:*", []uint64{0, 1, 2, 4}},
		{"title:white", []uint64{1}},
		{"title:(white wolf)", []uint64{1, 2}},
		{"title:(+white +fang) OR body:ishmael", []uint64{0, 1}},
		{"unknown:white", nil},
		{`"white fang"`, []uint64{1}},
		{`"fang white"`, nil},
		{`"fang white"~2`, []uint64{1}},
		{`"fang white"~1`, nil},
		{`"sea wolf"`, []uint64{2}},
		{`"the the"~5`, []uint64{2}},
		{`"wolf wolf"~5`, []uint64{3}},
		{`"dick dick"~5`, nil},
		{`"sea sea"~1`, []uint64{2}},
		{"wha*", []uint64{0, 3}},
		{"W?ale", []uint64{0, 3}},
		{"*ale", []uint64{0, 3}},
		{"whle~1", []uint64{0, 3}},
		{"whlae~1", []uint64{0, 3}},
		{"moy~1", []uint64{0}},
		{"x~1", []uint64{2}},
		{"title:[fang TO moby]", []uint64{0, 1}},
		{"title:{fang TO moby}", nil},
		{"title:{fang TO *]", []uint64{0, 1, 2, 4}},
		{"/wh[ai].*/", []uint64{0, 1, 3}},
		{"/fang|moby/", []uint64{0, 1}},
		{"/an/", nil},
		{`ishmael\.`, []uint64{0}},
		{"title:moby^3 whale", []uint64{0, 3}},
	} {
		got := find(t, &x, c.query)
		slices.Sort(got)
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %v, want %v", c.query, got, c.want)
		}
	}
}

// TestSearch_Scores compares scores with those of Lucene's formulas.
func TestSearch_Scores(t *testing.T) {
	x := newIndex("", "text")
	for id, text := range []string{"red fox", "red red hen and cow", "blue fox red", "fix it"} {
		x.Move(uint64(id), nil, []Text{{0, text}}, 1, nil)
	}
	const average = 12.0 / 4
	score := func(frequency, length float64) float64 {
		return frequency / (frequency + 1.2*(0.25+0.75*length/average))
	}
	rarity := func(documents float64) float64 { return math.Log(1 + (4-documents+0.5)/(documents+0.5)) }
	for _, c := range []struct {
		query string
		id    uint64
		want  float64
	}{
		{"red", 1, rarity(3) * score(2, 5)},
		{"red^3 blue", 2, 3*rarity(3)*score(1, 3) + rarity(1)*score(1, 3)},
		{"(red blue)^0.5", 0, 0.5 * rarity(3) * score(1, 2)},
		{`"red fox"`, 0, (rarity(3) + rarity(2)) * score(1, 2)},
		{`"fox red"`, 2, (rarity(2) + rarity(3)) * score(1, 3)},
		{`"red cow"~2`, 1, (rarity(3) + rarity(1)) * score(1/3.0, 5)},
		{"re* bl*^2", 2, 3},
		{"*:*", 3, 1},
		{"fox~1", 0, rarity(2) * score(1, 2)},
		{"fox~1", 3, rarity(2) * (1 - 1/3.0) * score(1, 2)},
	} {
		q, err := x.ParseQuery(c.query, "")
		if err != nil {
			t.Fatal(err)
		}
		hits, err := x.Search(q, 0, nil)
		i := slices.IndexFunc(hits, func(h Hit) bool { return h.ID == c.id })
		if err != nil || i < 0 || math.Abs(hits[i].Score-c.want) > 1e-9 {
			t.Errorf("%s: got %v (%v), want %v for entity %d", c.query, hits, err, c.want, c.id)
		}
	}
}
