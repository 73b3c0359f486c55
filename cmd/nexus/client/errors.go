package client

import (
	"bytes"
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	apiclient "github.com/hivellm/nexus/api/client"
	"github.com/hivellm/nexus/api/types"
)

// missingKeyHint replaces the server's hint, which is about HTTP headers.
const missingKeyHint = "set NEXUS_API_KEY to an API key, or pass a file that contains one with --key-file"

// Unreachable is the error when no address responded.
type Unreachable struct{ Tried []error }

// Error implements error.
func (u *Unreachable) Error() string { return (&apiclient.UnreachableError{Errors: u.Tried}).Error() }

// Interrupted is the error when the connection broke, or a proxy failed, after the request was sent: its outcome is unknown.
type Interrupted struct{ Cause error }

// Error implements error.
func (i *Interrupted) Error() string {
	return fmt.Sprintf("the connection was lost before the response; the request may have been executed (%v)", i.Cause)
}

// LostBatches is the error for a statement whose apoc.periodic.iterate or commit has written only some of its batches, or none.
type LostBatches struct{ Description string }

// Error implements error.
func (l *LostBatches) Error() string { return types.WarningBatchesFailed + ": " + l.Description }

// CheckBatches returns a [*LostBatches] if the notifications of a result report failed batches. As in Neo4j the cluster calls such a
// statement a success, but a command fails, so that nothing goes on as if the batches had been written.
func CheckBatches(notifications []types.Notification) error {
	for _, n := range notifications {
		if n.Code == types.WarningBatchesFailed {
			return &LostBatches{n.Description}
		}
	}
	return nil
}

// Problem is an error response of the cluster, or an error of a command that has the exit code of one.
type Problem struct {
	Title    string        `json:"title"`
	Status   int           `json:"status"`
	Detail   string        `json:"detail"`
	Instance string        `json:"instance"`
	Code     apierror.Code `json:"code"`
	Hint     string        `json:"hint"`
	Position *struct {
		Line   int `json:"line"`
		Column int `json:"column"`
		Offset int `json:"offset"`
	} `json:"position"`
	// Raw is the response body.
	Raw []byte `json:"-"`
}

// Error implements error.
func (p *Problem) Error() string {
	if p.Detail == "" {
		return fmt.Sprintf("%s: %s", p.Code, p.Title)
	}
	return fmt.Sprintf("%s: %s", p.Code, p.Detail)
}

// Exit returns the exit code of the command line.
func (p *Problem) Exit() int { return p.Code.Traits().Exit }

// Adapt converts an error of api/client into a [*Problem], an [*Unreachable] or an [*Interrupted], and keeps the context
// that was wrapped around it. It returns all other errors, and cancellations, unchanged.
func Adapt(err error) error {
	var original, adapted error
	unknown, inDoubt := errors.AsType[*apiclient.UnknownOutcomeError](err)
	response, responded := errors.AsType[*apiclient.Error](err)
	// A response without a code is a proxy's, which may have passed the request on.
	if responded && (response.Code != "" || !inDoubt) {
		original = response
		adapted = problemOf(response)
	} else if unreachable, ok := errors.AsType[*apiclient.UnreachableError](err); ok {
		original = unreachable
		adapted = unreachableOf(unreachable)
	} else if inDoubt && !errors.Is(err, context.Canceled) {
		adapted = &Interrupted{unknown.Err}
	} else {
		return err
	}
	if inDoubt {
		original = unknown
	}
	if err == original {
		return adapted
	}
	return &wrapped{strings.Replace(err.Error(), original.Error(), adapted.Error(), 1), []error{adapted, err}}
}

// wrapped is an error in whose text and chain an error of api/client was adapted.
type wrapped struct {
	text   string
	causes []error
}

// Error implements error.
func (w *wrapped) Error() string { return w.text }

// Unwrap returns the adapted and the original error.
func (w *wrapped) Unwrap() []error { return w.causes }

func problemOf(e *apiclient.Error) *Problem {
	if e.Status == http.StatusBadRequest && bytes.HasPrefix(e.Body, []byte("Client sent an HTTP request to an HTTPS server")) {
		return &Problem{Status: e.Status, Code: apierror.BadRequest, Detail: "the node speaks TLS, and nothing was done",
			Hint: "use --addr " + strings.Replace(e.Endpoint, "http://", "https://", 1) + " with --ca-file or NEXUS_CA_FILE"}
	}
	p := &Problem{Title: e.Title, Status: e.Status, Detail: e.Detail, Instance: e.Instance, Code: apierror.Code(e.Code), Hint: e.Hint, Raw: e.Body}
	if e.Position != nil {
		p.Position = (*struct {
			Line   int `json:"line"`
			Column int `json:"column"`
			Offset int `json:"offset"`
		})(e.Position)
	}
	switch p.Code {
	case "": // /ready responds with 503 and a body of its own; a proxy may respond with anything
		p.Code = codeOf(e.Status)
	case apierror.AuthenticationRequired:
		p.Hint = missingKeyHint
	}
	return p
}

// codeOf returns the code for a response without one.
func codeOf(status int) apierror.Code {
	switch status {
	case http.StatusUnauthorized:
		return apierror.InvalidToken
	case http.StatusNotFound:
		return apierror.NotFound
	case http.StatusServiceUnavailable:
		return apierror.NotReady
	}
	return apierror.Internal
}

// unreachableOf adds advice to errors about certificates.
func unreachableOf(e *apiclient.UnreachableError) *Unreachable {
	u := &Unreachable{}
	for _, err := range e.Errors {
		switch {
		case errors.As(err, new(x509.UnknownAuthorityError)):
			err = fmt.Errorf("%w: pass the cluster's ca.crt with --ca-file, or name it in NEXUS_CA_FILE", err)
		case errors.As(err, new(x509.HostnameError)):
			err = fmt.Errorf("%w: use a host in --addr that the certificate names", err)
		}
		u.Tried = append(u.Tried, err)
	}
	return u
}
