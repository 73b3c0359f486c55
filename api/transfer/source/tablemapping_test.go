package source

import (
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"testing"
)

func tablesOf(t *testing.T, given Given, namesAndTexts ...string) []TableMapping {
	t.Helper()
	var files []File
	for i := 0; i < len(namesAndTexts); i += 2 {
		files = append(files, File{Name: namesAndTexts[i], Open: func() (io.ReadCloser, error) {
			return io.NopCloser(strings.NewReader(namesAndTexts[i+1])), nil
		}})
	}
	plan, err := NewPlan(files, given)
	if err != nil {
		t.Fatal(err)
	}
	return plan.Tables
}

func TestPlan_TablesSayWhatWasGuessedAndGiven(t *testing.T) {
	got, err := json.Marshal(tablesOf(t, Given{"column": {"note:ignore"}, "type": {"visits.csv=SAW"}, "from": {"visits.csv=who:Person"}, "to": {"visits.csv=what:City"}},
		"in/people.csv", "id,cityID,note\n1,7,x\n", "cities.csv", "cityID\n7\n", "visits.csv", "who,what\n1,7\n", "typed.csv", ":ID,:LABEL\n1,A\n"))
	const want = `[{"file":"people.csv","labels":["Person"],"id":"id","links":[{"column":"cityID","type":"HAS_CITY","target":"City"}],"columns":[` +
		`{"name":"id","type":"long","property":"id"},{"name":"cityID","type":"long","property":"cityID"},{"name":"note","type":"string","property":""}],` +
		`"samples":[["1"],["7"],["x"]],"path":"in/people.csv","format":"csv","rows":1},` +
		`{"file":"cities.csv","labels":["City"],"id":"cityID","columns":[{"name":"cityID","type":"long","property":"cityID"}],` +
		`"samples":[["7"]],"path":"cities.csv","format":"csv","rows":1},` +
		`{"file":"visits.csv","from":{"column":"who","target":"Person"},"to":{"column":"what","target":"City"},"type":"SAW","columns":[` +
		`{"name":"who","type":"long","property":""},{"name":"what","type":"long","property":""}],` +
		`"samples":[["1"],["7"]],"path":"visits.csv","format":"csv","rows":1}]`
	if err != nil || string(got) != want {
		t.Errorf("got %s, %v\nwant %s", got, err, want)
	}
}

func TestPlan_TablesListABoundedNumberOfColumns(t *testing.T) {
	var header strings.Builder
	for i := range maxMappedColumns - 1 {
		fmt.Fprintf(&header, ",c%d", i)
	}
	wide := "id" + header.String() + "\n1" + strings.Repeat(",2", maxMappedColumns-1) + "\n"
	tables := tablesOf(t, Given{}, "a.csv", wide, "b.csv", "id,name\n1,x\n")
	if len(tables[0].Columns) != maxMappedColumns || tables[1].Columns != nil || tables[1].ID != "id" {
		t.Errorf("got %d columns, then %+v", len(tables[0].Columns), tables[1])
	}
}
