package sheet

import (
	"slices"
	"strings"
	"testing"
)

// grid splits rows at spaces, and cells at commas. A lone comma is an empty row.
func grid(text string) (rows [][]string) {
	for row := range strings.FieldsSeq(text) {
		rows = append(rows, strings.Split(row, ","))
	}
	return rows
}

// TestFindHeader_BetweenTitlesAndUntidyRows puts an empty row and a remark at each place of each table, below each title.
func TestFindHeader_BetweenTitlesAndUntidyRows(t *testing.T) {
	titles := []string{"", "Report", "Report ,", "Report Printed,2024-01-02 ,", "Company,ACME ,", "Company,ACME Author,Bob ,", "By:,Bob For:,Eve ,"}
	tables := []string{
		"name,role,city,note a,b,c,d e,f,g,h i,j,k,l m,n,o,p",
		"name,age,city,note a,1,c,d e,2,g,h i,3,k,l m,4,o,p",
		"name,role,city,note a,b,, e,f,, i,j,k,l m,n,,",
		"name,age,city a,1, e,2, i,3,k m,4,",
		"name,2023,2024 a,1,2 e,2,3 i,3,4 m,4,5",
	}
	for _, title := range titles {
		for _, table := range tables {
			for places := range 25 {
				rows, remark, gap := grid(table), places/5, places%5
				if remark > 0 {
					rows[remark] = append(rows[remark], "remark")
				}
				if gap > 0 {
					rows = slices.Insert(rows, gap, nil)
				}
				rows = append(grid(title), rows...)
				got, want := FindHeader(rows), len(grid(title))+1
				if tidy := places == 0 && !strings.Contains(table, ", ") && title != "Report"; got.Line != want && got.Rival != want || tidy && got.Rival > 0 {
					t.Errorf("%q: got %+v, want %d", rows, got, want)
				}
			}
		}
	}
}

func TestFindHeader_ATableIsNoTitleOfAWiderOne(t *testing.T) {
	if got := FindHeader(grid("name,age a,1 b,2 c,3 , city,land,size x,y,1 u,v,2")); got.Line != 1 {
		t.Errorf("got %+v", got)
	}
}
