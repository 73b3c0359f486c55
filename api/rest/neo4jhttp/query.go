package neo4jhttp

import (
	"errors"
	"math"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/codec/answer"
	"github.com/hivellm/nexus/api/frontend/neostatus"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/rest/body"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// queryIdle is how long a transaction may wait for its next request.
	queryIdle = time.Minute
	// maxMetadataBytes bounds the encoding of txMetadata, which the leader keeps for an open transaction.
	maxMetadataBytes = 2 << 10
)

var (
	// hiddenSeverities lists what each minimum severity hides.
	hiddenSeverities = map[string][]string{"": nil, "INFORMATION": nil, "WARNING": {"INFORMATION"}, "OFF": {"INFORMATION", "WARNING"}}
	categories       = []string{"HINT", "UNRECOGNIZED", "UNSUPPORTED", "PERFORMANCE", "DEPRECATION", "SECURITY", "TOPOLOGY", "GENERIC", "SCHEMA"}
	queryTypes       = [...]string{cypher.EffectRead: "r", cypher.EffectWrite: "w", cypher.EffectReadWrite: "rw", cypher.EffectSchema: "s"}
)

// queryDialect is the Query API. A request has at most one statement. An error replaces its result, unless that is being
// streamed.
type queryDialect struct {
	*Exchange
	format  answer.Format
	current clientStatement
	hasData bool
	hasRows bool
	end     queryEnd
}

func (d *queryDialect) read() (in input, err error) {
	d.out.status = http.StatusAccepted
	d.format = answer.QueryPlain
	switch accepted := negotiate(d.Request.Header, queryMedia...); accepted {
	case "":
		return in, notAcceptable("Results are available as application/json and " + mediaTyped + " only: JSON Lines is not supported")
	case mediaJSON:
	default:
		d.out.mediaType = accepted
		d.format = answer.QueryTyped
	}
	s := clientStatement{format: d.format}
	impersonates := false
	err = d.fields(func(o *body.Object) {
		s.text = statementText(o)
		s.parameters = o.Map("parameters")
		s.counters = o.Bool("includeCounters")
		if s.text == "" && d.step == AutoCommit {
			o.Refuse("statement", "is required")
		}
		in.options, impersonates = d.optionsOf(o), strings.TrimSpace(o.Text("impersonatedUser")) != ""
	})
	if sent, _, _ := mime.ParseMediaType(d.Request.Header.Get("Content-Type")); err == nil && slices.Contains(typedMedia, sent) {
		err = d.removeTypes(&s.parameters, &in.options.metadata)
	}
	if err == nil && in.options.metadata.Len() > 0 && value.EncodedLen(value.MapOf(in.options.metadata)) > maxMetadataBytes {
		err = &body.Fault{Detail: `"txMetadata" may take at most 2 KiB: send larger values as parameters`}
	}
	if fault, ok := errors.AsType[*body.Fault](err); ok {
		return in, newFailure(apierror.BadRequest, 0, neostatus.CodeInvalid, apierror.Sentence(fault.Detail))
	}
	if err == nil && impersonates {
		return in, errImpersonation
	}
	if s.text != "" {
		in.statements = []clientStatement{s}
	}
	return in, err
}

// optionsOf reads the options of a transaction. Clients repeat them in its later requests, where only the access mode READ has an effect.
func (d *queryDialect) optionsOf(o *body.Object) options {
	given := options{
		idle: queryIdle, bookmarks: textsOf(o, "bookmarks"), metadata: o.Map("txMetadata"),
		timeout: time.Duration(o.Integer("maxExecutionTime", 0, math.MaxInt32)) * time.Second,
	}
	var valid bool
	if given.readOnly, valid = isReadMode(o.Text("accessMode")); !valid {
		o.Refuse("accessMode", "must be WRITE or READ")
	}
	if kind := o.Text("txType"); kind != "" && d.step != AutoCommit && !strings.EqualFold(kind, "EXPLICIT") {
		o.Refuse("txType", "must be EXPLICIT: send a query that commits by itself to /query/v2")
	}
	o.Nested("notificationsFilter", func(o *body.Object) {
		severities, known := hiddenSeverities[o.Text("minimumSeverityLevel")]
		if !known {
			o.Refuse("minimumSeverityLevel", "must be INFORMATION, WARNING or OFF")
		}
		given.hidden = slices.Clone(severities)
		for _, category := range textsOf(o, "disabledCategories") {
			if !slices.Contains(categories, category) {
				o.Refuse("disabledCategories", "may have only %s", strings.Join(categories, ", "))
				return
			}
			if !slices.Contains(given.hidden, category) {
				given.hidden = append(given.hidden, strings.Clone(category))
			}
		}
	})
	return given
}

func (d *queryDialect) beginResult(s clientStatement) { d.current = s }

// Columns implements query.Sink.
func (d *queryDialect) Columns(names []string) error {
	d.hasData = true
	return d.out.write(append(answer.AppendTexts([]byte(`{"data":{"fields":`), names), `,"values":[`...))
}

// Row implements query.Sink.
func (d *queryDialect) Row(encoded []byte) error {
	if d.hasRows {
		if err := d.out.text(","); err != nil {
			return err
		}
	}
	d.hasRows = true
	return d.out.write(encoded)
}

func (d *queryDialect) endResult(s statement.Summary) error {
	d.end = queryEnd{Notifications: notificationsOf(s.Notifications), QueryType: queryTypes[s.Effect]}
	if d.current.counters {
		d.end.Counters = new(countersOf(s))
	}
	if s.Plan != nil && s.Plan.Measured {
		d.end.Profile = planOf(s.Plan, d.format)
	} else if s.Plan != nil {
		d.end.Plan = planOf(s.Plan, d.format)
	}
	if !d.hasData {
		return d.Columns(nil)
	}
	return nil
}

func (d *queryDialect) finish(o outcome) error {
	switch {
	case o.failure != nil:
		d.fail(*o.failure)
	case d.step == Rollback:
		d.Response.WriteHeader(http.StatusOK)
		return nil
	case !o.expires.IsZero():
		d.end.Transaction = &neo4jTransaction{ID: strconv.Itoa(int(o.number)), Expires: o.expires.UTC().Format(time.RFC3339)}
	default:
		d.end.Bookmarks = o.bookmarks
	}
	before := "{"
	if d.hasData {
		before = "]}"
	}
	if err := errors.Join(d.out.text(before), d.out.members(d.hasData, d.end)); err != nil {
		return err
	}
	return d.out.close()
}

// fail makes the response that of an error.
func (d *queryDialect) fail(f failure) {
	if f.Code == neostatus.CodeNoTx { // this interface tells it by the status
		f.Code = neostatus.CodeInvalid
	}
	d.end = queryEnd{Errors: []neo4jError{f.neo4jError}}
	if d.out.started {
		return
	}
	d.out.buffer = d.out.buffer[:0]
	d.hasData = false
	switch {
	case f.status != 0:
		d.out.status = f.status
	case strings.HasPrefix(f.Code, "Neo.DatabaseError."):
		d.out.status = http.StatusInternalServerError
	default:
		d.out.status = http.StatusBadRequest
	}
}
