package memory

import (
	"strings"
	"testing"
	"time"
)

func TestFindDate(t *testing.T) {
	wednesday := time.Date(2027, 3, 10, 15, 0, 0, 0, time.UTC)
	for question, want := range map[string]string{
		"what happened on 7 May, 2023?":    "2023-05-07 2023-05-08 what happened on ?",
		"on the 3rd of Sept 2021":          "2021-09-03 2021-09-04 on the",
		"October 13,2023 dinner":           "2023-10-13 2023-10-14 dinner",
		"trips in August 2022":             "2022-08-01 2022-09-01 trips in",
		"meeting 2024-02-29":               "2024-02-29 2024-03-01 meeting",
		"who left in 2019":                 "2019-01-01 2020-01-01 who left in",
		"camping in June":                  "2000-06-01 2000-07-01 camping",
		"said yesterday":                   "2027-03-09 2027-03-10 said",
		"last week":                        "2027-03-01 2027-03-08",
		"last Friday":                      "2027-03-05 2027-03-06",
		"last Monday":                      "2027-03-08 2027-03-09",
		"next Wednesday":                   "2027-03-17 2027-03-18",
		"4 months ago":                     "2026-11-01 2026-12-01",
		"the last week of May 2023":        "2023-05-01 2023-06-01 the last week of",
		"the last week of the holiday":     "",
		"may I ask who May is, in room 12": "",
		"on 31 June":                       "",
	} {
		got := ""
		if d, rest := findQuestionDate(question, wednesday, 10, func() bool { return true }); d != nil {
			got = strings.Join(strings.Fields(d.From.Format(time.DateOnly)+" "+d.To.Format(time.DateOnly)+" "+rest), " ")
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", question, got, want)
		}
	}
}
