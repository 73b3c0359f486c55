package rest

import (
	"io"
	"mime/multipart"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
)

// maxFormFramingBytes bounds what comes before the content of a part: the preamble, the boundary and the headers. Only the content is
// charged, and package multipart would keep 10 MB of headers, and skip any length of preamble.
const maxFormFramingBytes = 64 << 10

// streamedForm reads the parts of a multipart form while it arrives.
type streamedForm struct {
	in      io.Reader
	parts   *multipart.Reader
	current *multipart.Part // nil before the first part, and while the next one is looked for
	framing int             // bytes that were read since then
}

func newStreamedForm(in io.Reader, boundary string) *streamedForm {
	f := &streamedForm{in: in}
	f.parts = multipart.NewReader(f, boundary)
	return f
}

// Read implements io.Reader, for f.parts.
func (f *streamedForm) Read(into []byte) (int, error) {
	if f.current == nil && f.framing > maxFormFramingBytes {
		return 0, apierror.New(apierror.BadRequest, "The form has more than %d KiB before the content of a part", maxFormFramingBytes>>10)
	}
	n, err := f.in.Read(into)
	f.framing += n
	return n, err
}

// next skips the rest of the current part, and returns the next one, or io.EOF.
func (f *streamedForm) next() (*multipart.Part, error) {
	if f.current != nil {
		if _, err := io.Copy(io.Discard, f.current); err != nil {
			return nil, err
		}
	}
	f.current = nil
	f.framing = 0
	part, err := f.parts.NextRawPart()
	if err != nil {
		return nil, err
	}
	if strings.EqualFold(part.Header.Get("Content-Transfer-Encoding"), "quoted-printable") { // RFC 7578 deprecates it, and it can be all framing
		return nil, apierror.New(apierror.BadRequest, "A part of the form is quoted-printable: send it without Content-Transfer-Encoding")
	}
	f.current = part
	return part, nil
}

// formPart reads a part of a form.
type formPart struct{ in io.Reader }

// Read implements io.Reader.
func (p formPart) Read(into []byte) (n int, err error) {
	for n < len(into) && err == nil { // a part gives at most 4 KiB at a time
		var more int
		more, err = p.in.Read(into[n:])
		n += more
	}
	return n, formError(err)
}

func formError(err error) error {
	if err == nil || err == io.EOF || apierror.CodeOf(err) != "" {
		return err
	}
	return apierror.New(apierror.BadRequest, "The form is malformed or truncated")
}
