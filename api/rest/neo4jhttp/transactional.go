package neo4jhttp

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"math"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/graph/cypher"
)

// Headers of the transactional API.
const (
	headerAccessMode = "Access-Mode"
	headerBookmarks  = "Bookmarks"
	headerTimeout    = "Max-Execution-Time"
)

const (
	// transactionalIdle is how long a transaction may wait for its next request.
	transactionalIdle = 30 * time.Second
	// maxNotifications is how many different notifications a response has for all its statements.
	maxNotifications = 100
)

var contentNames = map[string]answer.Contents{"row": answer.ContentRow, "graph": answer.ContentGraph, "rest": answer.ContentREST}

// transactionalDialect is the transactional HTTP API. Errors are in the body, after the results of the statements before.
type transactionalDialect struct {
	*Exchange
	current       clientStatement
	base          []byte // the URL of the database
	results       int    // that have begun
	inResult      bool
	hasRows       bool // the current result
	notifications []cypher.Notification
}

func (d *transactionalDialect) read() (in input, err error) {
	d.base = []byte(databaseURL(d.Request, d.Database))
	d.out.status = http.StatusOK
	if negotiate(d.Request.Header, mediaJSON) == "" {
		return in, notAcceptable("Results are available as application/json only: Jolt (application/vnd.neo4j.jolt) is not supported. The Query API has JSON with types")
	}
	if in.options, err = optionsOf(d.Request.Header); err == nil {
		err = d.fields(func(o *body.Object) {
			o.Each("statements", func(o *body.Object) { in.statements = append(in.statements, statementOf(o)) })
			refuseDatabase(o)
			if read, _ := isReadMode(o.Text("accessMode")); read { // the Query API's field, which Neo4j would skip here
				in.options.readOnly = true
			}
			if o.Has("statements") {
				o.Whole() // Neo4j reads nothing after the statements
			}
		})
	}
	if fault, ok := errors.AsType[*body.Fault](err); ok {
		err = newFailure(apierror.BadRequest, 0, codeInvalidFormat, apierror.Sentence(fault.Detail))
	}
	return in, err
}

func statementOf(o *body.Object) clientStatement {
	s := clientStatement{text: statementText(o), parameters: o.Map("parameters"), counters: o.Bool("includeStats")}
	if !o.Has("statement") {
		o.Refuse("statement", "is required")
	}
	var contents answer.Contents
	for _, name := range textsOf(o, "resultDataContents") {
		content, known := contentNames[strings.ToLower(name)]
		if !known {
			o.Refuse("resultDataContents", "may have only row, graph and rest")
		}
		contents |= content
	}
	s.format = cmp.Or(contents, answer.ContentRow).Format()
	refuseDatabase(o)
	o.Whole() // Neo4j skips other fields, and clients send some
	return s
}

// refuseDatabase refuses the fields that choose or guard a database elsewhere, in any spelling. Neo4j would skip them, and write to the
// path's database.
func refuseDatabase(o *body.Object) {
	for field := range o.Fields() {
		if slices.Contains([]string{"db", "database", "databaseid", "dryrun"}, strings.ToLower(withoutSeparators.Replace(field))) {
			o.Refuse(field, "is not part of this protocol: the path names the database, and the statements run")
		}
	}
}

var withoutSeparators = strings.NewReplacer("_", "", "-", "")

// optionsOf reads the options of a transaction. Errors are *body.Fault.
func optionsOf(header http.Header) (o options, err error) {
	o.idle = transactionalIdle
	var valid bool
	if o.readOnly, valid = isReadMode(header.Get(headerAccessMode)); !valid {
		return o, &body.Fault{Detail: "the header access-mode must be WRITE or READ"}
	}
	if list := header.Get(headerBookmarks); list != "" && json.Unmarshal([]byte(list), &o.bookmarks) != nil {
		return o, &body.Fault{Detail: "the header bookmarks must be a JSON list of strings"}
	}
	if text := header.Get(headerTimeout); text != "" {
		ms, err := strconv.ParseInt(text, 10, 64)
		if err != nil {
			return o, &body.Fault{Detail: "the header max-execution-time must be a number of milliseconds"}
		}
		o.timeout = time.Duration(min(max(ms, 0), math.MaxInt32)) * time.Millisecond
	}
	return o, nil
}

func (d *transactionalDialect) beginResult(s clientStatement) {
	d.current = s
	d.announce()
}

// announce gives the response of a request that has begun a transaction its status and location.
func (d *transactionalDialect) announce() {
	if d.step == Begin && d.tx.number != 0 && !d.out.started {
		d.out.status = http.StatusCreated
		d.Response.Header().Set("Location", d.location())
	}
}

func (d *transactionalDialect) location() string {
	return string(d.base) + "/tx/" + strconv.Itoa(int(d.tx.number))
}

// Columns implements query.Sink.
func (d *transactionalDialect) Columns(names []string) error {
	before := `,{"columns":`
	if d.results == 0 {
		before = `{"results":[{"columns":`
	}
	d.results++
	d.inResult = true
	d.hasRows = false
	return d.out.write(append(answer.AppendTexts([]byte(before), names), `,"data":[`...))
}

// Row implements query.Sink.
func (d *transactionalDialect) Row(encoded []byte) error {
	if d.hasRows {
		if err := d.out.text(","); err != nil {
			return err
		}
	}
	d.hasRows = true
	for {
		part, rest, hasLink := bytes.Cut(encoded, []byte{answer.LinkBase})
		if err := d.out.write(part); err != nil || !hasLink {
			return err
		}
		if err := d.out.write(d.base); err != nil {
			return err
		}
		encoded = rest
	}
}

func (d *transactionalDialect) endResult(s statement.Summary) error {
	if !d.inResult {
		if err := d.Columns(nil); err != nil {
			return err
		}
	}
	for _, n := range s.Notifications {
		if len(d.notifications) < maxNotifications && !slices.Contains(d.notifications, n) {
			d.notifications = append(d.notifications, n)
		}
	}
	var summary resultSummary
	if d.current.counters {
		summary.Stats = new(neo4jStats(countersOf(s)))
	}
	if s.Plan != nil {
		summary.Plan = map[string]any{"root": flatPlanOf(s.Plan)}
	}
	d.inResult = false
	if err := d.out.text("]"); err != nil {
		return err
	}
	return d.out.members(true, summary)
}

func (d *transactionalDialect) finish(o outcome) error {
	d.announce()
	end := resultsEnd{Notifications: notificationsOf(d.notifications), Errors: []neo4jError{}, LastBookmarks: o.bookmarks}
	if o.failure != nil {
		end.Errors = append(end.Errors, o.failure.neo4jError)
		if o.failure.status != 0 && d.results == 0 && d.out.status == http.StatusOK {
			d.out.status = o.failure.status
		}
	}
	if o.number != 0 && d.step != Rollback {
		end.Commit = d.location() + "/commit"
	}
	if !o.expires.IsZero() {
		end.Transaction = &neo4jTransaction{Expires: o.expires.UTC().Format(http.TimeFormat)}
	}
	closing := "]"
	if d.results == 0 {
		closing = `{"results":[]`
	} else if d.inResult {
		closing = "]}]"
	}
	if err := errors.Join(d.out.text(closing), d.out.members(true, end)); err != nil {
		return err
	}
	return d.out.close()
}
