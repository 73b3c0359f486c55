package source

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/transfer/sheet"
)

// An edge list has a relationship in each line: its two ends and perhaps more values, between spaces or tabs. It has comments
// instead of a header, as the lists of SNAP, KONECT and NetworkX do.

// edgeLines is the beginning of what may be an edge list.
type edgeLines struct {
	comment []string // the words of the last comment above the rows
	rows    [][]string
	tabs    bool
	// attributed says that the first row has two ends and a dictionary of Python, as NetworkX writes it.
	attributed bool
}

var attributedEdge = regexp.MustCompile(`^[^\s{]+\s+[^\s{]+ \{(?:['"].*)?\}$`)

func (in *input) edgeLines(start []byte) (l edgeLines) {
	fields := strings.Fields
	if given, _ := in.given.layout(); given.Separator != 0 && given.Separator != sheet.Spaces { // the survey reports a wrong option
		fields = func(line string) []string { return strings.Split(line, string(given.Separator)) }
	}
	for line := range strings.FieldsFuncSeq(string(wholeLines(start)), func(r rune) bool { return r == '\n' || r == '\r' }) {
		whole := line
		line = strings.TrimSpace(line)
		switch {
		case line == "":
		case !(sheet.Layout{Comments: in.given.comments()}).IsComment(line):
			ends, _, attributes := strings.Cut(whole, " {")
			row := fields(ends)
			if attributes {
				row = append(row, "{}")
			}
			l.attributed = l.attributed || l.rows == nil && attributedEdge.MatchString(line)
			l.rows = append(l.rows, row)
			l.tabs = l.tabs || strings.Contains(line, "\t")
		case l.rows == nil:
			l.comment = append([]string{}, fields(strings.TrimLeft(line, "#% "))...)
		}
	}
	return l
}

// hasHeader reports whether the first row names the two ends.
func (l edgeLines) hasHeader() bool {
	return len(l.rows) > 0 && len(l.rows[0]) > 1 && namesEnds(l.rows[0][0], l.rows[0][1])
}

// hasIntegers reports whether the first row begins with two integers.
func (l edgeLines) hasIntegers() bool {
	return len(l.rows) > 0 && len(l.rows[0]) > 1 && strings.Trim(l.rows[0][0]+l.rows[0][1], "0123456789") == ""
}

func namesEnds(from, to string) bool {
	among := func(words []string, name string) bool {
		return slices.ContainsFunc(words, func(word string) bool {
			rest, found := strings.CutPrefix(sheet.Fold(name), word)
			return found && slices.Contains([]string{"", "id", "node", "nodeid"}, rest)
		})
	}
	return !strings.ContainsAny(from+to, ",;|") && among(startWords, from) && among(endWords, to)
}

// isEdgeList recognizes an edge list by the names of its ends or by its attributes. Rows that begin with two integers may be any table, so they also need an option for relationships.
func (in *input) isEdgeList(start []byte) bool {
	l := in.edgeLines(start)
	if len(l.rows) == 0 || len(l.rows[0]) < 2 || in.given.one("delimiter") != "" || in.given.one("header-line") != "" {
		return false
	}
	switch first := l.rows[0]; {
	case l.tabs && (l.hasHeader() || in.given.one("names") != "") && l.comment == nil: // an ordinary table
		return false
	case l.hasHeader(), l.attributed, len(l.comment) == len(first) && namesEnds(l.comment[0], l.comment[1]):
		return true
	}
	return l.hasIntegers() && in.given.one("type")+in.given.one("from") != ""
}

// edgeListNames returns the names of the columns, or nil if the list has a header.
func (in *input) edgeListNames(start []byte) []string {
	l := in.edgeLines(start)
	if l.hasHeader() {
		return nil
	}
	names := []string{"source", "target"}
	for at := 2; len(l.rows) > 0 && at < len(l.rows[0]); at++ {
		if len(l.comment) == len(l.rows[0]) && namesEnds(l.comment[0], l.comment[1]) {
			names = append(names, l.comment[at])
		} else {
			names = append(names, positionName(at))
		}
	}
	return names
}

// positionName is what a column without a name is called.
func positionName(at int) string { return "column" + strconv.Itoa(at+1) }

// The names by which the columns of a relationship's ends are recognized, also with "id", "node" or both after them.
var (
	startWords = strings.Fields("source src from startid startnode node1 id1 numericid1")
	endWords   = strings.Fields("target dst destination dest tgt to endid endnode node2 id2 numericid2")
)
