package source

import (
	"cmp"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
)

// A question names the option that answers it. That option must change nothing that the question has not mentioned. So in an import of
// several files the option gets the file's name, and a question lists all columns for which its answer counts.

// readingOption matches an option that says how to read a file, up to the end of its value.
var readingOption = regexp.MustCompile(`--(?:(?:format|quotes|comments|totals|decimal|dates) (?:edgelist|jsonl?|double|none|partial|skip|keep|point|comma|dmy|mdy)\b|` +
	`header-line \d|delimiter (?:space|tab)\b|encoding (?:NAME|\w+[-_]\w)|null (?:NA\b|NULL\b|null\b|TEXT\b|')|column [^:;=]+:)`)

// scopeAdvice limits the options in a message to the file, if the import has others.
func (in *input) scopeAdvice(message string) string {
	if len(in.plan.named) < 2 {
		return message
	}
	scope := in.optionScope()
	for _, match := range slices.Backward(readingOption.FindAllStringIndex(message, -1)) {
		value := match[0] + strings.IndexByte(message[match[0]:], ' ') + 1
		if !strings.HasPrefix(message[value:], scope) {
			message = message[:value] + scope + message[value:]
		}
	}
	return message
}

// optionScope returns what limits an option to the file: its base name, or its path if another file has that name too.
func (in *input) optionScope() string {
	base := filepath.Base(in.Name)
	switch {
	case in.Name == "":
		return ""
	case slices.ContainsFunc(in.plan.named, func(f File) bool { return f.Name != in.Name && f.called(base) }):
		return in.Name + "="
	}
	return base + "="
}

// advisedError is an error whose options have their scope.
type advisedError struct {
	error
	message string
}

func (e advisedError) Error() string { return e.message }
func (e advisedError) Unwrap() error { return e.error }

// advisingSink gives the options in the messages of bad lines their scope.
type advisingSink struct {
	Sink
	input *input
}

// Fault implements Sink.
func (s advisingSink) Fault(fault *record.Fault) error {
	fault.Message = s.input.scopeAdvice(fault.Message)
	return s.Sink.Fault(fault)
}

// An error has whole questions up to maxQuestionBytes, and then only the names of their columns.
const maxQuestionBytes, moreColumns = 4000, "; the same goes for the columns "

// joinQuestions adds a question about a column to those about its table; either may be nil. They are asked together, because --decimal
// and --dates answer for all columns.
func joinQuestions(asked, next *record.Fault, c *column) *record.Fault {
	switch {
	case asked == nil || next == nil:
	case len(asked.Message) < maxQuestionBytes:
		asked.Message += "; " + next.Message
	case !strings.Contains(asked.Message, moreColumns):
		asked.Message += fmt.Sprintf("%s%.40s", moreColumns, c.name)
	default:
		asked.Message += fmt.Sprintf(", %.40s", c.name)
	}
	return cmp.Or(asked, next)
}

// adviseNull returns the options that make a text in a column stand for no value, and leave the table's other markers in force.
func (t surveyor) adviseNull(asked *column, marker string) string {
	advice := "--null " + marker
	if marker != missingInR {
		advice = "--null '" + marker + "'"
	}
	for _, other := range t.bareNulls {
		if other != marker {
			advice += " --null '" + other + "'"
		}
	}
	var others []string
	for _, c := range t.columns {
		isAffected := c.missing.Text == marker || c.quotedNull.Text == marker && asked.missing.Line == 0
		if c != asked && c.property != "" && c.typ == stringType && isAffected {
			others = append(others, c.name)
		}
	}
	if others != nil {
		advice += fmt.Sprintf(" (which also removes it from %s, unless it stands in quotes there and not elsewhere)", strings.Join(others, ", "))
	}
	return advice
}
