package apoc

import (
	"errors"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

func TestCompress_RoundTrips(t *testing.T) {
	for format, how := range codecs {
		for name, set := range charsets {
			for _, text := range []string{"", "a", strings.Repeat(when(set.highest > 0xff, "é𝄞", "ab"), 20_000)} {
				if how.writer == nil {
					continue
				}
				c, config := &fn.Context{}, record("compression", value.String(format), "charset", value.String(name))
				data, err := compress(c, []value.Value{value.String(text), config})
				if err != nil {
					t.Fatalf("%s, %s, %d bytes: %v", format, name, len(text), err)
				}
				if back, err := decompress(c, []value.Value{data, config}); err != nil || back.Str() != text {
					t.Errorf("%s, %s: %d bytes do not come back: %v", format, name, len(text), err)
				}
			}
		}
	}
}

// allowance is a budget of some bytes.
type allowance struct{ left int64 }

var errSpent = errors.New("the budget is spent")

func (a *allowance) Charge(bytes int64) error {
	if a.left -= bytes; a.left < 0 {
		return errSpent
	}
	return nil
}

func TestDecompress_EndsWithItsBudget(t *testing.T) {
	text := value.String(strings.Repeat("a", 2<<20))
	for _, format := range []string{"GZIP", "DEFLATE", "BLOCK_LZ4", "FRAMED_SNAPPY"} {
		config := record("compression", value.String(format))
		data, err := compress(&fn.Context{}, []value.Value{text, config})
		if err != nil {
			t.Fatal(err)
		}
		if _, err := decompress(&fn.Context{Budget: &allowance{2 << 20}}, []value.Value{data, config}); err != errSpent {
			t.Errorf("%s: got %v, want %v", format, err, errSpent)
		}
	}
}

func TestParseXML_EndsWithItsBudgetDespiteFailOnError(t *testing.T) {
	text := value.String("<a>" + strings.Repeat("<b/>", 10_000) + "</a>")
	args := []value.Value{text, value.String("/"), record("failOnError", value.Bool(false)), value.Bool(false)}
	if _, err := parseXML(&fn.Context{Budget: &allowance{1 << 20}}, args); err != errSpent {
		t.Errorf("got %v, want %v", err, errSpent)
	}
}
