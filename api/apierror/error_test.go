package apierror_test

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/hivellm/nexus/api/apierror"
)

func TestNew_CutsTheMiddleOfALongText(t *testing.T) {
	detail := apierror.New(apierror.BadRequest, "begin %s end", strings.Repeat("é", 1<<20)).Detail
	if len(detail) > 16<<10 || !utf8.ValidString(detail) || !strings.HasPrefix(detail, "begin é") || !strings.HasSuffix(detail, "é end") {
		t.Errorf("got %d bytes: %.20q … %q", len(detail), detail, detail[len(detail)-20:])
	}
}
