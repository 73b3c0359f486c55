package apierror

import (
	"strings"
	"testing"
	"unicode/utf8"
)

func TestNew_CutsTheMiddleOfALongText(t *testing.T) {
	detail := New(BadRequest, "begin %s end", strings.Repeat("é", 1<<20)).Detail
	if len(detail) > maxTextBytes || !utf8.ValidString(detail) || !strings.HasPrefix(detail, "begin é") || !strings.HasSuffix(detail, "é end") {
		t.Errorf("got %d bytes: %.20q … %q", len(detail), detail, detail[len(detail)-20:])
	}
}
