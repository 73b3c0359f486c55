package apoc

import (
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// hashedText returns the text that APOC hashes for a value. It is Java's, so that hashes made by Neo4j still match.
func hashedText(c *fn.Context, v value.Value) (string, error) {
	if v.Kind() == value.KindString {
		return v.Str(), nil
	}
	b := c.NewTextBuilder()
	if err := writeHashed(c, b, v); err != nil {
		return "", err
	}
	return b.Text()
}

func writeHashed(c *fn.Context, b *fn.TextBuilder, v value.Value) error {
	switch v.Kind() {
	case value.KindNull:
	case value.KindString:
		b.Add(v.Str())
	case value.KindList:
		return writeJoined(b, "[", "]", len(v.List()), func(i int) error { return writeHashed(c, b, v.List()[i]) })
	case value.KindBytes:
		return writeJoined(b, "[", "]", len(v.Bytes()), func(i int) error {
			b.Add(strconv.Itoa(int(int8(v.Bytes()[i]))))
			return nil
		})
	case value.KindMap:
		return writeJoined(b, "{", "}", v.Map().Len(), func(i int) error {
			key, item := v.Map().At(i)
			b.Add(key)
			b.Add("=")
			return writeHashed(c, b, item)
		})
	case value.KindLocalTime, value.KindTime, value.KindLocalDateTime, value.KindDateTime:
		b.Add(javaTime(value.FormatTemporal(v)))
	case value.KindNode:
		b.Add("Node[" + strconv.FormatUint(uint64(v.NodeID()), 10) + "]")
	default:
		text, err := textOf(c, v)
		if err != nil {
			return err
		}
		b.Add(text)
	}
	return b.Err()
}

// writeJoined writes items with commas between them.
func writeJoined(b *fn.TextBuilder, before, after string, count int, write func(i int) error) error {
	b.Add(before)
	for i := 0; i < count && b.Err() == nil; i++ {
		if i > 0 {
			b.Add(", ")
		}
		if err := write(i); err != nil {
			return err
		}
	}
	b.Add(after)
	return b.Err()
}

// javaTime rewrites a time as java.time does: without seconds that are zero, and with 3, 6 or 9 digits of a fraction.
func javaTime(text string) string {
	seconds := strings.IndexByte(text, ':') + len(":00")
	end := seconds + len(":00")
	if end < len(text) && text[end] == '.' {
		rest := strings.TrimLeft(text[end+1:], "0123456789")
		digits := strings.TrimRight(text[end+1:len(text)-len(rest)], "0")
		return text[:end+1] + digits + "00"[:(3-len(digits)%3)%3] + rest
	}
	if strings.HasPrefix(text[seconds:], ":00") {
		return text[:seconds] + text[end:]
	}
	return text
}
