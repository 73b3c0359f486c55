package source

import (
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/transfer/record"
)

// A plain header may give types as neo4j-admin's does: born:int. But names have colons too, as dc:date and geo:long do.

// ordinaryWords are the types that may as well be the end of a name. They only cause a question.
var ordinaryWords = []string{"date", "time", "datetime", "duration", "point", "long", "short"}

// doubtTypedNames asks about a name that ends in such a word, unless an option or another name shows that the header has types.
func (t surveyor) doubtTypedNames() error {
	var doubt *record.Fault
	for _, c := range t.columns {
		word := strings.ToLower(strings.TrimPrefix(c.written, c.name+":"))
		switch {
		case !t.plain || !c.typedByName:
		case !slices.Contains(ordinaryWords, word):
			return nil
		case !c.spelled:
			doubt = joinQuestions(doubt, record.Faultf(t.layout.HeaderLine, c.at+1,
				"%.40q may be a name, or a name with a type: say --column %[2]s:auto for the whole name, or --column %[2]s for the type", c.written, c.written), c)
		}
	}
	if doubt != nil {
		return doubt
	}
	return nil
}

// takeWholeName finds the column whose name, with its colon, begins a value of --column. It returns nil if there is none, and otherwise
// what follows the name.
func (t surveyor) takeWholeName(text string) (_ *column, rest string) {
	for _, c := range t.columns {
		rest, found := strings.CutPrefix(text, c.written+":")
		if !t.plain || !found || !strings.Contains(c.written, ":") {
			continue
		}
		word, _, _ := strings.Cut(rest, ":")
		if _, err := record.ParseType(word); err == nil || word == "auto" || word == "ignore" {
			c.name = c.written
			c.property = c.written
			c.typ = stringType
			c.declared = false
			c.typedByName = false
			return c, rest
		}
	}
	return nil, ""
}
