package rest

import (
	"net/http"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/admission"
	"github.com/hivellm/nexus/api/query/loadcsv"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/api/sdk"
)

// cypher is POST /cypher: it runs a query and returns its rows as JSON or NDJSON.
func (s *Server) cypher(c *call) error {
	input, uploads, err := c.queryBody(s.bodyLimit(c.echo))
	if err == nil {
		input.Database, err = c.databaseWith(input.Database)
	}
	if err != nil {
		return err
	}
	request := statement.Request{
		Principal:       c.principal,
		RequestID:       c.requestID,
		TraceID:         c.traceID,
		OnPlan:          lifecycleOf(c.echo).OnPlan,
		Target:          &lifecycleOf(c.echo).Database,
		Query:           input.Query,
		Parameters:      input.Parameters,
		Database:        input.Database,
		Consistency:     statement.Consistency(input.Consistency),
		Bookmark:        input.Bookmark,
		MaxStaleness:    time.Duration(input.MaxStalenessMs) * time.Millisecond,
		Timeout:         time.Duration(input.TimeoutMs) * time.Millisecond,
		Route:           "POST /cypher",
		ArrivedMs:       c.arrivedMs,
		Since:           c.since,
		Uploads:         uploads,
		Load:            c.load,
		Charge:          &c.charge,
		Resent:          mayResend(c.request.Header),
		IdempotencyKey:  c.idempotencyKey(),
		DatabaseID:      input.DatabaseID,
		DatabaseIsFixed: c.query("database") != "",
	}
	if err := sdk.AddFigures(c.context, s.service, &request); err != nil {
		return err
	}
	run := func(sink statement.Sink) (statement.Summary, error) {
		return s.service.Cypher(c.context, request, sink)
	}
	if wantsNDJSON(c.request.Header.Values("Accept")) {
		return s.answerNDJSON(c, run)
	}
	return s.answerJSON(c, run)
}

// mayResend reports whether a request has the headers of the npm SDK's HTTP mode, whose retries look like new requests.
func mayResend(header http.Header) bool {
	scheme, _, _ := strings.Cut(header.Get("Authorization"), " ")
	return strings.HasPrefix(header.Get("User-Agent"), "axios/") && !strings.EqualFold(scheme, "Bearer")
}

// queryBody parses the body of a request that runs a query.
func (c *call) queryBody(limit admission.SizeLimit) (body.Cypher, loadcsv.Uploads, error) {
	if boundary := formBoundary(c.request); boundary != "" {
		return c.queryForm(boundary, limit)
	}
	defer c.load.Yield()
	text, err := c.text()
	if err != nil {
		return body.Cypher{}, nil, err
	}
	input, err := body.ParseCypher(text, c.load.Pace)
	return input, nil, err
}

// answerJSON runs a query and answers with one JSON object.
func (s *Server) answerJSON(c *call, run func(statement.Sink) (statement.Summary, error)) error {
	answer := newJSONAnswer(c.response, c.load)
	defer answer.release()
	summary, err := run(answer)
	lifecycleOf(c.echo).Rows = answer.count
	if err != nil {
		return err
	}
	return answer.finish(summary)
}

// answerNDJSON runs a query and answers with NDJSON. An error after the first row is the last line.
func (s *Server) answerNDJSON(c *call, run func(statement.Sink) (statement.Summary, error)) error {
	answer := newNDJSONAnswer(c.response, c.load)
	defer answer.close()
	summary, err := run(answer)
	a := lifecycleOf(c.echo)
	a.Rows = answer.count
	switch {
	case err == nil:
		return answer.finish(summary)
	case !answer.begun():
		return err
	}
	a.Err = s.refusalOf(c.echo, err)
	return answer.fail(problemOf(a.Err, c.requestID))
}
