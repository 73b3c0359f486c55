package rest

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/rest/openapi"
	"github.com/hivellm/nexus/api/types"
	"github.com/hivellm/nexus/tenancy"
)

// Nothing in a request is ignored. A route has the URL parameters, the headers and the body that its doc describes, and Server.serve
// refuses others before the handler runs.

// mayBeEmpty lists the parameters whose empty value has only one meaning: the first page, a search that matches everything, a flag
// that is set, or the empty text as an import's mark for null.
var mayBeEmpty = []string{"after", "since", "search", "dry_run", "merge", "null"}

// inputs are the URL parameters and headers of a route.
type inputs struct {
	route      *route
	parameters []string
	// otherParameters and otherHeaders are those that only other routes have.
	otherParameters, otherHeaders []string
}

func inputsOf(r *route, table []route) inputs {
	in := inputs{route: r, parameters: r.doc.Parameters(openapi.InQuery)}
	parameters := map[string]bool{}
	headers := map[string]bool{}
	for i := range table {
		other := &table[i]
		for _, name := range other.doc.Parameters(openapi.InQuery) {
			parameters[name] = true
		}
		if r.isNeo4j() && other.isNeo4j() { // clients send these headers with every request, and Neo4j reads them only where they apply
			continue
		}
		for _, name := range other.doc.Parameters(openapi.InHeader) {
			headers[name] = true
		}
	}
	for _, name := range in.parameters {
		delete(parameters, name)
	}
	for _, name := range r.doc.Parameters(openapi.InHeader) {
		delete(headers, name)
	}
	in.otherParameters = slices.Sorted(maps.Keys(parameters))
	for _, name := range slices.Sorted(maps.Keys(headers)) {
		in.otherHeaders = append(in.otherHeaders, http.CanonicalHeaderKey(name))
	}
	return in
}

func (r *route) isNeo4j() bool { return strings.HasPrefix(r.path, pathNeo4j) }

// isForeign reports whether the route follows the protocol of Neo4j or HiveHub, whose clients may send parameters that mean nothing here.
func (r *route) isForeign() bool {
	return r.isNeo4j() || r.permission.Authenticator() == tenancy.ByHubSignature
}

// check refuses a request with a part that its route would ignore, or could take for absent.
func (in *inputs) check(c *call) error {
	if i := slices.Index(c.echo.ParamValues(), ""); i >= 0 {
		return apierror.New(apierror.BadRequest, "The %s in the path is empty", c.echo.ParamNames()[i])
	}
	if err := in.checkParameters(c); err != nil {
		return err
	}
	if err := in.checkHeaders(c); err != nil {
		return err
	}
	if in.route.doc.TakesBody() || in.route.isForeign() || len(c.body) == 0 {
		return nil
	}
	return c.noBody()
}

func (in *inputs) checkParameters(c *call) (err error) {
	if c.request.URL.RawQuery == "" {
		return nil
	}
	if c.parameters, err = url.ParseQuery(c.request.URL.RawQuery); err != nil {
		return apierror.New(apierror.BadRequest, "The query of the URL is malformed: percent-encode its values, such as a semicolon as %%3B")
	}
	for _, name := range slices.Sorted(maps.Keys(c.parameters)) {
		switch values := c.parameters[name]; {
		case !slices.Contains(in.parameters, name):
			if !in.route.isForeign() || in.meansSomethingHere(name) {
				return in.unknownParameter(name)
			}
		case len(values) > 1 && !slices.Contains(in.route.repeats, name):
			return apierror.New(apierror.BadRequest, "The query parameter %q is repeated %d times", name, len(values))
		case slices.Contains(values, "") && !slices.Contains(mayBeEmpty, name):
			return apierror.New(apierror.BadRequest, "The query parameter %q is empty: give it a value, or leave it out", name)
		}
	}
	return nil
}

// meansSomethingHere reports whether a parameter of a foreign route is a spelling of one of Nexus. Its sender expects an effect, such as
// another database or a dry run.
func (in *inputs) meansSomethingHere(name string) bool {
	plain := strings.NewReplacer("_", "", "-", "").Replace
	return strings.EqualFold(name, "db") || slices.ContainsFunc(slices.Concat(in.parameters, in.otherParameters), func(known string) bool {
		return strings.EqualFold(plain(known), plain(name))
	})
}

func (in *inputs) unknownParameter(name string) error {
	refused := apierror.New(apierror.BadRequest, "This route has no query parameter %.64q", name)
	if len(in.parameters) > 0 {
		refused.Hint = "its query parameters are " + strings.Join(in.parameters, ", ")
	}
	return refused
}

func (in *inputs) checkHeaders(c *call) error {
	header := c.request.Header
	for _, name := range in.otherHeaders {
		if header[name] != nil {
			return apierror.New(apierror.BadRequest, "This route does not take the header %s", name)
		}
	}
	for _, name := range [...]string{types.HeaderCell, headerIdempotencyKey} {
		if values := header[name]; len(values) > 1 || len(values) == 1 && values[0] == "" {
			return apierror.New(apierror.BadRequest, "%s must be sent only once and must not be empty", name)
		}
	}
	if header[types.HeaderCell] != nil && !c.principal.Operator() {
		return apierror.New(apierror.BadRequest, "The header %s needs an operator's key: a tenant's request runs in the tenant's cell", types.HeaderCell)
	}
	return nil
}

// query returns a URL parameter of the route, "" if absent.
func (c *call) query(name string) string { return c.parameters.Get(name) }

// boolQuery returns a URL parameter that is true, false or absent.
func (c *call) boolQuery(name string) (bool, error) {
	text := c.query(name)
	if text != "" && text != "true" && text != "false" {
		return false, apierror.New(apierror.BadRequest, "The query parameter %s must be true or false", name)
	}
	return text == "true", nil
}

// database returns the database that the URL names, "" for none, and notes it for the audit record.
func (c *call) database() string {
	name := c.query("database")
	lifecycleOf(c.echo).SetDatabase(name)
	return name
}

// databaseWith is database for a request that can also name one in its body or path; named is "" if it does not.
func (c *call) databaseWith(named string) (string, error) {
	inURL := c.query("database")
	switch {
	case named == "":
		return inURL, nil
	case inURL != "" && tenancy.CanonicalDatabase(inURL) != tenancy.CanonicalDatabase(named):
		return "", apierror.New(apierror.BadRequest, "The query parameter database is %.64q, but the request also names the database %.64q", inURL, named)
	}
	return named, nil
}
