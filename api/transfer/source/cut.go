package source

import (
	"bytes"
	"io"

	"github.com/hivellm/nexus/api/transfer/record"
)

// cutFault says that an export lacks the mark of its end (see record.JSONFirst).
func cutFault(line int) *record.Fault {
	return record.Faultf(line, 0, "the export is incomplete: its last line is missing, so it was cut off or filtered")
}

// lineCounter counts the lines of a text that begin in given ways, while it is read.
type lineCounter struct {
	text     io.Reader
	prefixes []string
	counts   []int
	lines    int
	line     []byte // the beginning of the open line
}

// maxPrefix bounds the length of a prefix.
const maxPrefix = 128

// Read implements io.Reader.
func (c *lineCounter) Read(into []byte) (int, error) {
	n, err := c.text.Read(into)
	for rest, ended := into[:n], true; ended; {
		var line []byte
		line, rest, ended = bytes.Cut(rest, []byte("\n"))
		c.line = append(c.line, line[:min(len(line), maxPrefix-len(c.line))]...)
		if ended || err == io.EOF && len(c.line) > 0 {
			for i, prefix := range c.prefixes {
				if len(c.line) >= len(prefix) && string(c.line[:len(prefix)]) == prefix {
					c.counts[i]++
				}
			}
			c.lines++
			c.line = c.line[:0]
		}
	}
	return n, err
}

// scriptMarks are pairs of a line of a dump and the one that must follow it: those of nexus export, those of its versions without a
// last comment, and Memgraph's.
var scriptMarks = []string{
	record.ScriptFirst, record.ScriptLast,
	"CREATE CONSTRAINT _import_", "DROP CONSTRAINT _import_",
	"CREATE INDEX ON :__mg_vertex__", "MATCH (u) REMOVE u:__mg_vertex__",
}

func watchScript(text io.Reader) *lineCounter {
	return &lineCounter{text: text, prefixes: scriptMarks, counts: make([]int, len(scriptMarks))}
}

// unpaired reports whether the first line of a pair was more frequent than the second.
func (c *lineCounter) unpaired() bool {
	for i := 0; i < len(c.counts); i += 2 {
		if c.counts[i] > c.counts[i+1] {
			return true
		}
	}
	return false
}
