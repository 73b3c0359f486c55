package console

import (
	"errors"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"strings"

	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/cmd/nexus/client"
)

const (
	// headerKey is the id of the key to send. Without it no key is sent, which a standalone node may accept.
	headerKey = "X-Console-Key"
	// maxBodyBytes bounds a request, which is held in memory so that another node can be tried.
	maxBodyBytes = 64 << 20
)

// proxy passes a request on to the cluster and streams the response back. Only the headers of passedHeaders reach
// the node, and only the media type comes back: a node never sees the session's token, and cannot redirect the browser.
func (s *Server) proxy(w http.ResponseWriter, r *http.Request, current *session) {
	header := passedHeaders(r.Header)
	secret, ok := current.secretFor(w, r)
	if !ok {
		return
	}
	if !secret.IsZero() {
		header.Set("Authorization", "Bearer "+secret.Reveal())
	}
	r.Body = http.MaxBytesReader(w, r.Body, maxBodyBytes)
	proxy := httputil.ReverseProxy{
		Transport: s.relay,
		Rewrite:   func(p *httputil.ProxyRequest) { p.Out.Header = header },
		ModifyResponse: func(response *http.Response) error {
			response.Header = http.Header{"Content-Type": response.Header["Content-Type"]}
			return nil
		},
		ErrorHandler: explain,
		ErrorLog:     log.New(io.Discard, "", 0), // the page reports a response that was cut off
	}
	proxy.ServeHTTP(w, r)
}

// passedHeaders returns the allowed headers of the page's request. Its body is JSON, unless it is a form with files.
func passedHeaders(given http.Header) http.Header {
	passed := http.Header{"Content-Type": {"application/json"}}
	if media := given.Get("Content-Type"); strings.HasPrefix(media, "multipart/form-data;") {
		passed.Set("Content-Type", media)
	}
	for _, name := range []string{"Accept", "Idempotency-Key", types.HeaderCell} {
		if value := given.Get(name); value != "" {
			passed.Set(name, value)
		}
	}
	return passed
}

// explain responds to a request that no node served.
func explain(w http.ResponseWriter, _ *http.Request, err error) {
	var (
		problem     *client.Problem
		interrupted *client.Interrupted
		tooLarge    *http.MaxBytesError
	)
	switch {
	case errors.As(err, &problem):
		respond(w, problem.Status, problem)
	case errors.As(err, &interrupted):
		refuse(w, http.StatusConflict, "UNKNOWN_OUTCOME", "The connection was lost before the node responded", err.Error())
	case errors.As(err, &tooLarge):
		refuse(w, http.StatusRequestEntityTooLarge, "PAYLOAD_TOO_LARGE", "The request is too large", err.Error())
	default:
		refuse(w, http.StatusBadGateway, "UNREACHABLE", "No node responds", err.Error())
	}
}
