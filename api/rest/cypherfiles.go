package rest

import (
	"io"
	"mime"
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/rest/body"
)

// requestPart is the name of the first part of a form with a query, which has the usual JSON. The other parts are the files
// of LOAD CSV, each named by its URL.
const requestPart = "request"

// formBoundary returns the boundary of a request whose body is a form, else "".
func formBoundary(r *http.Request) string {
	header := r.Header.Get(echo.HeaderContentType)
	if len(header) <= len(echo.MIMEMultipartForm) { // spares the usual request the parsing
		return ""
	}
	if media, parameters, err := mime.ParseMediaType(header); err == nil && media == echo.MIMEMultipartForm {
		return parameters["boundary"]
	}
	return ""
}

// queryForm parses the first part of a form. The service reads the files once it has admitted the query.
func (c *call) queryForm(boundary string, limit admission.SizeLimit) (body.Cypher, loadcsv.Uploads, error) {
	if c.request.Header.Get(echo.HeaderContentEncoding) != "" {
		return body.Cypher{}, nil, body.ErrEncoding
	}
	form := newStreamedForm(&upload{call: c}, boundary)
	first, err := form.next()
	if apierror.CodeOf(err) != "" {
		return body.Cypher{}, nil, err
	}
	if err != nil || first.FormName() != requestPart {
		return body.Cypher{}, nil, apierror.New(apierror.BadRequest, "The first part of the form must have the name %q, and hold the query in JSON", requestPart)
	}
	if c.body, err = c.hold(formPart{first}, limit.Bytes); err != nil {
		return body.Cypher{}, nil, err
	}
	if int64(len(c.body)) > limit.Bytes {
		return body.Cypher{}, nil, limit.Refusal()
	}
	defer func() { c.body = nil }() // its bytes are counted as uploaded
	if err := c.reserveMemory(); err != nil {
		return body.Cypher{}, nil, err
	}
	defer c.load.Yield()
	if err := c.load.HoldToDecode(c.body); err != nil {
		return body.Cypher{}, nil, err
	}
	text, err := body.Text(c.body, first.Header.Get(echo.HeaderContentType))
	if err != nil {
		return body.Cypher{}, nil, err
	}
	input, err := body.ParseCypher(text, c.load.Pace)
	return input, func() (string, io.Reader, error) {
		part, err := form.next()
		if err != nil {
			return "", nil, formError(err)
		}
		// Part.FormName does not read name*=, in which clients write a name that is not ASCII. A malformed header has no name.
		_, disposition, _ := mime.ParseMediaType(part.Header.Get(echo.HeaderContentDisposition))
		name := disposition["name"]
		if scheme, _, isURL := strings.Cut(name, ":"); !isURL || scheme == "" {
			return "", nil, apierror.New(apierror.BadRequest, "The part %.64q of the form is not named by the URL of a file. The fields of the query belong in the part %q", name, requestPart)
		}
		return name, formPart{part}, nil
	}, err
}
