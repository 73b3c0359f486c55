package rest

import (
	"io"
	"strings"
	"testing"

	"github.com/hivellm/nexus/api/apierror"
)

func TestStreamedForm_BoundsWhatIsNotContent(t *testing.T) {
	const part, end = "--B\r\nContent-Disposition: form-data; name=\"a\"\r\n", "\r\n--B--\r\n"
	long := strings.Repeat("x", 1<<20)
	for name, c := range map[string]struct {
		form string
		want apierror.Code
	}{
		"long contents":    {part + "\r\n" + long + "\r\n" + part + "\r\n" + long + end, ""},
		"a long preamble":  {strings.Repeat("\n", 1<<20) + part + "\r\n" + end, apierror.BadRequest},
		"a long header":    {part + "X: " + long + "\r\n\r\n" + end, apierror.BadRequest},
		"a later one":      {part + "\r\nx\r\n" + part + "X: " + long + "\r\n\r\n" + end, apierror.BadRequest},
		"quoted-printable": {part + "Content-Transfer-Encoding: quoted-printable\r\n\r\n=\n" + end, apierror.BadRequest},
	} {
		in := strings.NewReader(c.form)
		form := newStreamedForm(in, "B")
		var err error
		for err == nil {
			_, err = form.next()
		}
		if read := len(c.form) - in.Len(); apierror.CodeOf(formError(err)) != c.want || c.want == "" && err != io.EOF || c.want != "" && read > 2*maxFormFramingBytes {
			t.Errorf("%s: got %v after %d bytes", name, err, read)
		}
	}
}
