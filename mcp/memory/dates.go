package memory

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

var (
	months   = strings.Fields("january february march april may june july august september october november december")
	weekdays = strings.Fields("sunday monday tuesday wednesday thursday friday saturday")
)

// dateForms are the ways in which English questions name a time, the longer ones first. The groups are named after what they hold.
var dateForms = func() []*regexp.Regexp {
	parts := strings.NewReplacer(
		"YEAR", `(?P<year>(?:19|20)\d\d)`, "DAY", `(?P<day>[0-3]?\d)(?:st|nd|rd|th)?`,
		"MONTH", `(?P<month>`+strings.Join(months, "|")+`|jan|feb|mar|apr|jun|jul|aug|sept?|oct|nov|dec)`,
	)
	return each([]string{
		`YEAR-(?P<month>[01]\d)(?:-(?P<day>[0-3]\d))?`,
		`DAY (?:of )?MONTH\.?(?:,? ?YEAR)?`,
		`MONTH\.? DAY(?:(?:, ?| )YEAR)?`,
		`MONTH\.?(?:,| of)? YEAR`,
		`(?P<unit>today|yesterday|tomorrow)`,
		`(?P<which>last|this|next) (?P<unit>week|month|year|` + strings.Join(weekdays, "|") + `)(?: (?:of|before|after))?`,
		`(?P<count>\d{1,3}) (?P<unit>day|week|month|year)s? ago`,
		`(?:in|during|since) (?P<month>` + strings.Join(months, "|") + `)`,
		`YEAR`,
	}, func(form string) *regexp.Regexp { return regexp.MustCompile(`(?i)\b` + parts.Replace(form) + `\b`) })
}()

// date is a time that a question names.
type date struct {
	Span
	// yearly means that no year was named: the span stands for that month or day of every year.
	yearly bool
	// words are the folded words that a text has if it names the date too, and wordsShare is how much that counts. The "yesterday" of
	// a text is seldom that of the question.
	words      []string
	wordsShare float32
	text       string
}

// anyYear is the year of a yearly date. It has a 29 February.
const anyYear = 2000

// findDate returns the first date in a question, and the question without it. The date is nil if there is none.
func findDate(question string, now time.Time) (*date, string) {
	for _, form := range dateForms {
		for _, at := range form.FindAllStringSubmatchIndex(question, maxTerms) {
			part := func(name string) string {
				return strings.ToLower(string(form.ExpandString(nil, "${"+name+"}", question, at)))
			}
			d := &date{text: question[at[0]:at[1]]}
			if part("unit") != "" && d.setRelative(part("which"), part("count"), part("unit"), now) ||
				part("unit") == "" && d.setAbsolute(part("year"), part("month"), part("day")) {
				d.words = slices.DeleteFunc(wordsOf(d.text), func(word string) bool { return word == "during" || word == "since" || stopWords[word] })
				return d, question[:at[0]] + " " + question[at[1]:]
			}
		}
	}
	return nil, question
}

func (d *date) setAbsolute(yearText, monthText, dayText string) (valid bool) {
	year, _ := strconv.Atoi(yearText)
	day, _ := strconv.Atoi(dayText)
	month, err := strconv.Atoi(monthText)
	if err != nil {
		month = 1 + slices.IndexFunc(months, func(name string) bool { return strings.HasPrefix(name, monthText) })
	}
	if d.yearly = yearText == ""; d.yearly {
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
	d.wordsShare = 1
	return int(d.From.Month()) == month && (dayText == "" || d.From.Day() == day)
}

func (d *date) setRelative(which, count, unit string, now time.Time) (valid bool) {
	if len(strings.Fields(d.text)) > 2 && count == "" { // "the last week of May" does not count from now
		return false
	}
	d.wordsShare = relatedWeight
	ago, _ := strconv.Atoi(count)
	steps := map[string]int{"last": -1, "next": 1, "yesterday": -1, "tomorrow": 1}
	n, today := steps[which]+steps[unit]-ago, now.Truncate(24*time.Hour)
	monday := today.AddDate(0, 0, -(int(today.Weekday())+6)%7)
	switch weekday := slices.Index(weekdays, unit); {
	case unit == "year":
		d.From = time.Date(now.Year()+n, 1, 1, 0, 0, 0, 0, time.UTC)
		d.To = d.From.AddDate(1, 0, 0)
	case unit == "month":
		d.From = time.Date(now.Year(), now.Month()+time.Month(n), 1, 0, 0, 0, 0, time.UTC)
		d.To = d.From.AddDate(0, 1, 0)
	case unit == "week":
		d.Span = Span{monday.AddDate(0, 0, 7*n), monday.AddDate(0, 0, 7*n+7)}
	case weekday >= 0:
		if d.From = monday.AddDate(0, 0, (weekday+6)%7); d.From.Compare(today) != n {
			d.From = d.From.AddDate(0, 0, 7*n)
		}
		d.To = d.From.AddDate(0, 0, 1)
	default:
		d.Span = Span{today.AddDate(0, 0, n), today.AddDate(0, 0, n+1)}
	}
	return true
}

// People tell of an event in the days after it, so what was said within reportedWithin of a date counts by reportedShare.
const (
	reportedWithin = 10 * 24 * time.Hour
	reportedShare  = 0.7
)

// covers returns how well the times of a statement match the date, from 0 to 1.
func (d *date) covers(s *statement) float32 {
	comparable := func(t time.Time) time.Time {
		if d.yearly && !t.IsZero() {
			return t.AddDate(anyYear-t.Year(), 0, 0)
		}
		return t
	}
	switch said := comparable(s.SaidAt); {
	case d.has(said), d.has(comparable(s.From)), !d.yearly && s.dated() && !s.To.IsZero() && s.overlaps(d.Span):
		return 1
	case Span{d.To, d.To.Add(reportedWithin)}.has(said):
		return reportedShare
	}
	return 0
}

// coversFact returns the best match of a fact's statements.
func (d *date) coversFact(f *fact) (best float32) {
	for _, s := range f.statements() {
		best = max(best, d.covers(s))
	}
	return best
}

// namedIn reports whether a folded text has the words of the date.
func (d *date) namedIn(text string) bool {
	if !strings.Contains(text, d.words[0]) {
		return false
	}
	words := wordsOf(text)
	return !slices.ContainsFunc(d.words, func(word string) bool { return !slices.Contains(words, word) })
}
