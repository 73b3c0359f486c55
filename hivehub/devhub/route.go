package devhub

import (
	"bytes"
	"crypto/subtle"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"regexp"
	"strings"
	"sync/atomic"

	"github.com/hivellm/nexus/hivehub"
	"github.com/hivellm/nexus/tenancy"
)

// caller is the kind of caller that a route requires.
type caller uint8

const (
	anyone   caller = iota
	nexus           // the service key and the headers that the extended contract requires
	sdk             // the service key, as HiveHub's SDK sends it
	operator        // the service key
	person          // an access token
)

// route is a row of the table of routes.
type route struct {
	method, path string
	caller       caller
	// hasFaults reports whether simulated faults apply to the route.
	hasFaults bool
	handle    func(h *Hub, c *request) (int, any, error)
}

// routes lists all routes of the extended contract.
var routes = []route{
	{"GET", "/health", anyone, true, (*Hub).health},
	{"GET", "/api/internal/nexus/user/{userId}/databases", nexus, true, (*Hub).userDatabases},
	{"GET", "/api/internal/nexus/user/{userId}/quota", nexus, true, (*Hub).userQuota},
	{"POST", "/api/internal/nexus/usage/update", nexus, true, (*Hub).takeUsage},
	{"GET", "/api/internal/nexus/users", nexus, true, (*Hub).changedUsers},
	{"GET", "/api/internal/nexus/keys", nexus, true, (*Hub).changedKeys},
	{"GET", "/api/internal/nexus/keys/{keyId}", nexus, true, (*Hub).getKey},
	{"POST", "/api/internal/nexus/audit", nexus, true, (*Hub).takeAudit},
	{"POST", "/api/auth/register", anyone, false, (*Hub).register},
	{"POST", "/api/auth/login", anyone, false, (*Hub).login},
	{"GET", "/api/users/me", person, false, (*Hub).me},
	{"GET", "/api/subscriptions/plans", person, false, (*Hub).plans},
	{"POST", "/api/subscriptions/upgrade", person, false, (*Hub).upgrade},
	{"POST", "/v1/access-keys", person, false, (*Hub).createKey},
	{"GET", "/v1/access-keys", person, false, (*Hub).listKeys},
	{"DELETE", "/v1/access-keys/{keyId}", person, false, (*Hub).revokeKey},
	{"GET", "/dev/users", operator, false, (*Hub).devUsers},
	{"POST", "/dev/users", operator, false, (*Hub).createUsers},
	{"PATCH", "/dev/users/{userId}", operator, false, (*Hub).patchUser},
	{"GET", "/dev/usage", operator, false, (*Hub).devUsage},
	{"GET", "/dev/audit", operator, false, (*Hub).devAudit},
	{"GET", "/dev/calls", operator, false, (*Hub).devCalls},
	{"GET", "/dev/pushes", operator, false, (*Hub).devPushes},
	{"GET", "/dev/faults", operator, false, (*Hub).showFaults},
	{"POST", "/dev/faults", operator, false, (*Hub).setFaults},
}

// Routes returns all routes of the extended contract as method and path.
func Routes() []string { return routeNames(routes) }

// Routes returns the routes that the hub serves as method and path.
func (h *Hub) Routes() []string {
	list := routeNames(h.table)
	if len(h.options.Gateway.Nodes) > 0 {
		list = append(list, "ANY "+GatewayPath+"/{path}")
	}
	return list
}

func routeNames(routes []route) []string {
	list := make([]string, 0, len(routes))
	for _, r := range routes {
		list = append(list, r.method+" "+r.path)
	}
	return list
}

// request is a request with its body.
type request struct {
	*http.Request
	body []byte
	// user is the id that belongs to the access token; "" for other callers.
	user string
}

// refusal is an error response.
type refusal struct {
	status  int
	message string
	details any
}

// Error implements error.
func (r *refusal) Error() string { return r.message }

func refuse(status int, format string, args ...any) *refusal {
	return &refusal{status: status, message: fmt.Sprintf(format, args...)}
}

func (r *refusal) with(details any) *refusal {
	r.details = details
	return r
}

// callCounts counts the calls of each route, except for /dev routes.
type callCounts struct {
	names  []string // "" for /dev routes
	counts []atomic.Uint64
}

func newCallCounts(routes []route) *callCounts {
	c := &callCounts{counts: make([]atomic.Uint64, len(routes))}
	for _, r := range routes {
		name := r.method + " " + r.path
		if strings.HasPrefix(r.path, "/dev/") {
			name = ""
		}
		c.names = append(c.names, name)
	}
	return c
}

// nonZero returns the counts of routes that have been called.
func (c *callCounts) nonZero() map[string]uint64 {
	called := map[string]uint64{}
	for i, name := range c.names {
		if n := c.counts[i].Load(); n > 0 && name != "" {
			called[name] = n
		}
	}
	return called
}

func (h *Hub) newRoutes(gateway http.Handler) http.Handler {
	mux := http.NewServeMux()
	methods := map[string][]string{}
	for i, r := range h.table {
		mux.HandleFunc(r.method+" "+r.path, func(w http.ResponseWriter, q *http.Request) { h.serve(w, q, i) })
		methods[r.path] = append(methods[r.path], r.method)
	}
	if gateway != nil {
		mux.Handle(GatewayPath+"/", gateway)
	}
	delete(methods, "/api/internal/access-keys/generate") // its other methods belong to the route of a key
	for path, allowed := range methods {
		allow := strings.Join(allowed, ", ")
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Allow", allow)
			writeJSON(w, http.StatusMethodNotAllowed, hivehub.ErrorBody{Error: "method not allowed", Details: map[string]string{"allow": allow}})
		})
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, _ *http.Request) {
		writeJSON(w, http.StatusNotFound, hivehub.ErrorBody{Error: "not found"})
	})
	return mux
}

// serve serves a request, including simulated faults.
func (h *Hub) serve(w http.ResponseWriter, q *http.Request, index int) {
	r := h.table[index]
	h.calls.counts[index].Add(1)
	body, err := readBody(q)
	if err != nil {
		h.writeError(w, err)
		return
	}
	var plan faultPlan
	if r.hasFaults {
		plan = h.faults.plan()
		if !plan.wait(q.Context()) {
			panic(http.ErrAbortHandler)
		}
		if plan.status != 0 {
			h.writeError(w, refuse(plan.status, "simulated fault, set with POST /dev/faults"))
			return
		}
	}
	status, content, err := h.handle(r, &request{Request: q, body: body}, plan)
	switch {
	case plan.drop:
		panic(http.ErrAbortHandler) // the request took effect, but its response is lost
	case err != nil:
		h.writeError(w, err)
	case status == http.StatusNoContent:
		w.WriteHeader(status)
	default:
		writeJSON(w, status, content)
	}
}

// handle calls a route's handler, reordered or twice if a fault requires it.
func (h *Hub) handle(r route, q *request, plan faultPlan) (int, any, error) {
	if err := h.admit(r.caller, q); err != nil {
		return 0, nil, err
	}
	if plan.reorder && r.method == http.MethodPost {
		defer h.faults.overtake(q.Context())()
	}
	status, content, err := r.handle(h, q)
	if err != nil {
		return 0, nil, err
	}
	if plan.duplicate && r.method == http.MethodPost {
		return r.handle(h, q)
	}
	if page, ok := content.(interface {
		withFaults(twice, reversed bool) any
	}); ok {
		content = page.withFaults(plan.duplicate, plan.reorder)
	}
	return status, content, nil
}

func (h *Hub) writeError(w http.ResponseWriter, err error) {
	var refused *refusal
	switch {
	case errors.As(err, &refused) && h.published() && refused.details != nil: // the SDK reads details as a string
		writeJSON(w, refused.status, hivehub.ErrorBody{Error: refused.message, Details: fmt.Sprint(refused.details)})
	case errors.As(err, &refused):
		writeJSON(w, refused.status, hivehub.ErrorBody{Error: refused.message, Details: refused.details})
	case errors.Is(err, errJournal):
		writeJSON(w, http.StatusServiceUnavailable, hivehub.ErrorBody{Error: errJournal.Error()})
	default:
		h.logger.Error("request failed", "error", err)
		writeJSON(w, http.StatusInternalServerError, hivehub.ErrorBody{Error: "internal error"})
	}
}

// traceparent is the format of the tracing header.
var traceparent = regexp.MustCompile(`^[0-9a-f]{2}-[0-9a-f]{32}-[0-9a-f]{16}-[0-9a-f]{2}$`)

// admit authenticates the caller.
func (h *Hub) admit(who caller, q *request) error {
	switch who {
	case anyone:
		return nil
	case person:
		return h.admitPerson(q)
	}
	key, ok := strings.CutPrefix(q.Header.Get("Authorization"), "Bearer ")
	if who == sdk {
		key = q.Header.Get(hivehub.HeaderServiceKey)
		ok = true
	}
	if !ok || subtle.ConstantTimeCompare([]byte(key), []byte(h.options.ServiceKey.Reveal())) != 1 {
		return refuse(http.StatusUnauthorized, "the service key is missing or wrong")
	}
	if who != nexus {
		return nil
	}
	switch {
	case q.Header.Get("X-Service-Name") != "nexus":
		return refuse(http.StatusForbidden, "X-Service-Name must be nexus")
	case !traceparent.MatchString(q.Header.Get("Traceparent")):
		return refuse(http.StatusBadRequest, "traceparent is missing or invalid: expected version-trace-parent-flags")
	case q.Method != http.MethodPost && len(q.body) > 0:
		return refuse(http.StatusBadRequest, "%s must not have a body", q.Method)
	case q.Method == http.MethodPost && !validIdempotencyKey(q.Header.Get("Idempotency-Key")):
		return refuse(http.StatusBadRequest, "a POST requires an Idempotency-Key of 1 to 255 printable ASCII characters without spaces")
	}
	return nil
}

func validIdempotencyKey(key string) bool { return key != "" && len(key) <= 255 && visible(key) }

func (h *Hub) admitPerson(q *request) error {
	token, ok := strings.CutPrefix(q.Header.Get("Authorization"), "Bearer ")
	if ok {
		hash := tokenHash(token)
		now := h.now()
		h.read(func(s *state) {
			row := s.tokens[hash]
			if row != nil && now.Before(row.ExpiresAt) && s.users[row.UserID].Status != tenancy.StatusDeleted {
				q.user = row.UserID
			}
		})
	}
	if q.user == "" {
		return refuse(http.StatusUnauthorized, "the access token is missing, invalid or expired")
	}
	return nil
}

// decode parses a body as one JSON object without unknown fields.
func (q *request) decode(into any) error {
	decoder := json.NewDecoder(bytes.NewReader(q.body))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(into); err != nil {
		if errors.Is(err, io.EOF) {
			return refuse(http.StatusBadRequest, "the body is empty: a JSON object is required")
		}
		return refuse(http.StatusBadRequest, "the body does not match the contract").with(err.Error())
	}
	if _, err := decoder.Token(); !errors.Is(err, io.EOF) {
		return refuse(http.StatusBadRequest, "there is more data after the JSON object")
	}
	return nil
}

// visible reports whether a text is printable ASCII without spaces.
func visible(text string) bool {
	for i := range len(text) {
		if text[i] <= ' ' || text[i] > '~' {
			return false
		}
	}
	return true
}
