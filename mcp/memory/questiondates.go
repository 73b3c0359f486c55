package memory

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// This file finds the time that an English question names.

// The names of months and days, in lower case.
var (
	monthNames = strings.Fields("january february march april may june july august september october november december")
	Weekdays   = strings.Fields("sunday monday tuesday wednesday thursday friday saturday")
)

// forms are the ways in which English questions name a time, the longer ones first. The groups are named after what they hold.
var forms = func() (compiled []*regexp.Regexp) {
	parts := strings.NewReplacer(
		"YEAR", `(?P<year>(?:19|20)\d\d)`, "DAY", `(?P<day>[0-3]?\d)(?:st|nd|rd|th)?`,
		"MONTH", `(?P<month>`+strings.Join(monthNames, "|")+`|jan|feb|mar|apr|jun|jul|aug|sept?|oct|nov|dec)`,
	)
	for _, form := range []string{
		`YEAR-(?P<month>[01]\d)(?:-(?P<day>[0-3]\d))?`,
		`DAY (?:of )?MONTH\.?(?:,? ?YEAR)?`,
		`MONTH\.? DAY(?:(?:, ?| )YEAR)?`,
		`MONTH\.?(?:,| of)? YEAR`,
		`(?P<unit>today|yesterday|tomorrow)`,
		`(?P<which>last|this|next) (?P<unit>week|month|year|` + strings.Join(Weekdays, "|") + `)(?: (?:of|before|after))?`,
		`(?P<count>\d{1,3}) (?P<unit>day|week|month|year)s? ago`,
		`(?:in|during|since) (?P<month>` + strings.Join(monthNames, "|") + `)`,
		`YEAR`,
	} {
		compiled = append(compiled, regexp.MustCompile(`(?i)\b`+parts.Replace(form)+`\b`))
	}
	return compiled
}()

// questionDate is a time that a question names.
type questionDate struct {
	// To is the first moment after it.
	From, To time.Time
	// Yearly means that no year was named: the span stands for that month or day of every year.
	Yearly bool
	// Relative means that it counts from now, as "yesterday" does.
	Relative bool
	// Text is the part of the question that names it.
	Text string
}

// anyYear is the year of a yearly date. It has a 29 February.
const anyYear = 2000

// findQuestionDate returns the first date in a question, and the question without it. The date is nil if there is none. It tries each form
// in up to maxMatches places, as long as goOn allows.
func findQuestionDate(question string, now time.Time, maxMatches int, goOn func() bool) (*questionDate, string) {
	for _, form := range forms {
		if !goOn() {
			break
		}
		for _, at := range form.FindAllStringSubmatchIndex(question, maxMatches) {
			part := func(name string) string {
				return strings.ToLower(string(form.ExpandString(nil, "${"+name+"}", question, at)))
			}
			d := &questionDate{Text: question[at[0]:at[1]]}
			if part("unit") != "" && d.setRelative(part("which"), part("count"), part("unit"), now) ||
				part("unit") == "" && d.setAbsolute(part("year"), part("month"), part("day")) {
				return d, question[:at[0]] + " " + question[at[1]:]
			}
		}
	}
	return nil, question
}

func (d *questionDate) setAbsolute(yearText, monthText, dayText string) (valid bool) {
	year, _ := strconv.Atoi(yearText)
	day, _ := strconv.Atoi(dayText)
	month, err := strconv.Atoi(monthText)
	if err != nil {
		month = 1 + slices.IndexFunc(monthNames, func(name string) bool { return strings.HasPrefix(name, monthText) })
	}
	d.Yearly = yearText == ""
	if d.Yearly {
		year = anyYear
	}
	d.From = time.Date(year, time.Month(month), max(day, 1), 0, 0, 0, 0, time.UTC)
	switch {
	case dayText != "":
		d.To = d.From.AddDate(0, 0, 1)
	case monthText != "":
		d.To = d.From.AddDate(0, 1, 0)
	default:
		d.To = d.From.AddDate(1, 0, 0)
	}
	return int(d.From.Month()) == month && (dayText == "" || d.From.Day() == day)
}

func (d *questionDate) setRelative(which, count, unit string, now time.Time) (valid bool) {
	if len(strings.Fields(d.Text)) > 2 && count == "" { // "the last week of May" does not count from now
		return false
	}
	d.Relative = true
	ago, _ := strconv.Atoi(count)
	steps := map[string]int{"last": -1, "next": 1, "yesterday": -1, "tomorrow": 1}
	n := steps[which] + steps[unit] - ago
	today := now.Truncate(24 * time.Hour)
	monday := today.AddDate(0, 0, -(int(today.Weekday())+6)%7)
	switch weekday := slices.Index(Weekdays, unit); {
	case unit == "year":
		d.From = time.Date(now.Year()+n, 1, 1, 0, 0, 0, 0, time.UTC)
		d.To = d.From.AddDate(1, 0, 0)
	case unit == "month":
		d.From = time.Date(now.Year(), now.Month()+time.Month(n), 1, 0, 0, 0, 0, time.UTC)
		d.To = d.From.AddDate(0, 1, 0)
	case unit == "week":
		d.From, d.To = monday.AddDate(0, 0, 7*n), monday.AddDate(0, 0, 7*n+7)
	case weekday >= 0:
		d.From = monday.AddDate(0, 0, (weekday+6)%7)
		if d.From.Compare(today) != n {
			d.From = d.From.AddDate(0, 0, 7*n)
		}
		d.To = d.From.AddDate(0, 0, 1)
	default:
		d.From, d.To = today.AddDate(0, 0, n), today.AddDate(0, 0, n+1)
	}
	return true
}
