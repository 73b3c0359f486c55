package body

import (
	"bytes"
	"strconv"
	"time"
)

// TimeoutOf returns the timeout_ms of a query's body without parsing the rest, or 0 if it finds no valid one. It allocates nothing.
// interrupt is called now and then; its error ends the scan.
func TimeoutOf(data []byte, interrupt func() error) (time.Duration, error) {
	const name = `"timeout_ms"`
	last := bytes.LastIndex(data, []byte(name))
	timeout := time.Duration(0)
	depth := 0
	interrupted := 0
	for at := 0; at <= last; {
		switch data[at] {
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		case '"':
			end := stringEnd(data, at+1)
			if rest, isName := bytes.CutPrefix(trimSpace(data[end:]), []byte(":")); isName && depth == 1 && string(data[at:end]) == name {
				timeout = leadingMilliseconds(trimSpace(rest))
			}
			at = end - 1
		}
		at++
		if at-interrupted >= interruptBytes {
			interrupted = at
			if err := interrupt(); err != nil {
				return 0, err
			}
		}
	}
	return timeout, nil
}

func trimSpace(data []byte) []byte { return bytes.TrimLeft(data, " \t\r\n") }

// leadingMilliseconds reads the JSON number at the start of data, and returns 0 unless it is a valid timeout_ms.
func leadingMilliseconds(data []byte) time.Duration {
	const longest = 32
	number := data[:min(len(data), longest)]
	if end := bytes.IndexAny(number, ",} \t\r\n"); end >= 0 {
		number = number[:end]
	}
	ms, err := strconv.ParseInt(string(number), 10, 64)
	if err != nil || ms < 1 || ms > maxMs {
		return 0
	}
	return time.Duration(ms) * time.Millisecond
}
