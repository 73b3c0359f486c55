package hivehub

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/hivellm/nexus/tenancy"
)

const (
	// DefaultTimeout is the default time limit of one try. It is what HiveHub allows for its internal calls.
	DefaultTimeout = 10 * time.Second
	// serviceName is sent as X-Service-Name.
	serviceName = "nexus"
	// maxAnswerHeader is the maximum size of a response's header, in bytes.
	maxAnswerHeader = 64 << 10
	// idleConnections are kept open. The callers bound the connections in use, so that calls which hang hold up no others.
	idleConnections = 16
	idleConnection  = 60 * time.Second
)

// Config configures a Client.
type Config struct {
	// URL is the hub's base URL, http or https.
	URL string
	// ServiceKey is sent with every call and never printed.
	ServiceKey tenancy.Secret
	// Timeout limits one try; 0 means DefaultTimeout.
	Timeout time.Duration
	// Transport replaces the network in tests; it may be nil.
	Transport http.RoundTripper
	// Logger gets a warning if the service key is sent without TLS; it may be nil.
	Logger *slog.Logger
}

// Client calls one hub. Safe for concurrent use. Errors are [*CallError]; errors.Is finds their kind. A call takes at
// most three tries of Config.Timeout and the pauses between them, or ends with the caller's context.
type Client struct {
	base     *url.URL
	key      tenancy.Secret
	timeout  time.Duration
	http     *http.Client
	attempts *attempts
	flights  singleflight.Group
	counters [callCount]callCounter
	// keyRefused is set while the hub refuses the service key.
	keyRefused atomic.Bool

	lifetime context.Context // cancelled by Close
	cancel   context.CancelFunc
	mu       sync.Mutex     // guards closed, and work.Add against a Wait that has begun
	closed   bool           // Close was called
	work     sync.WaitGroup // running calls
}

// New returns a client without sending anything. Errors are ErrConfiguration.
func New(config Config) (*Client, error) {
	base, err := parseBase(config.URL)
	if err != nil {
		return nil, err
	}
	if config.ServiceKey.IsZero() || !headerSafe(config.ServiceKey.Reveal()) {
		return nil, fmt.Errorf("%w: the service key must be printable ASCII without spaces", ErrConfiguration)
	}
	if config.Timeout < 0 {
		return nil, fmt.Errorf("%w: the timeout must not be negative, but is %s", ErrConfiguration, config.Timeout)
	}
	if config.Timeout == 0 {
		config.Timeout = DefaultTimeout
	}
	if config.Transport == nil {
		config.Transport = newTransport()
	}
	if config.Logger != nil && base.Scheme == "http" && !loopback(base.Hostname()) {
		config.Logger.Warn("the hub's service key is sent in clear text: use https", "url", base.String())
	}
	c := &Client{
		base: base, key: config.ServiceKey, timeout: config.Timeout, attempts: newAttempts(),
		http: &http.Client{
			Transport: config.Transport,
			// Never follow redirects: they could send the service key to another host.
			CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		},
	}
	c.lifetime, c.cancel = context.WithCancel(context.Background())
	return c, nil
}

func newTransport() *http.Transport {
	return &http.Transport{
		Proxy:                  http.ProxyFromEnvironment,
		DialContext:            (&net.Dialer{Timeout: DefaultTimeout}).DialContext,
		TLSHandshakeTimeout:    DefaultTimeout,
		MaxIdleConnsPerHost:    idleConnections,
		IdleConnTimeout:        idleConnection,
		MaxResponseHeaderBytes: maxAnswerHeader,
		DisableCompression:     true, // so that MaxBody also limits the uncompressed size
		ForceAttemptHTTP2:      true,
	}
}

// parseBase parses the hub's base URL.
func parseBase(text string) (*url.URL, error) {
	base, err := url.Parse(text)
	if err != nil {
		return nil, fmt.Errorf("%w: the hub's URL is invalid", ErrConfiguration) // err may contain a password
	}
	switch {
	case base.Scheme != "http" && base.Scheme != "https", base.Hostname() == "":
		return nil, fmt.Errorf("%w: the hub's URL must be http://host or https://host", ErrConfiguration)
	case base.User != nil:
		return nil, fmt.Errorf("%w: the hub's URL must not contain a password: the service key has its own file", ErrConfiguration)
	case base.RawQuery != "" || base.Fragment != "":
		return nil, fmt.Errorf("%w: the hub's URL must not contain a query or a fragment", ErrConfiguration)
	}
	base.Path = strings.TrimRight(base.Path, "/")
	base.RawPath = ""
	return base, nil
}

func loopback(host string) bool {
	ip := net.ParseIP(host)
	return host == "localhost" || ip != nil && ip.IsLoopback()
}

// headerSafe reports whether a text is printable ASCII without spaces.
func headerSafe(text string) bool {
	for i := range len(text) {
		if text[i] <= ' ' || text[i] > '~' {
			return false
		}
	}
	return true
}

// Format never prints the service key, whatever the verb.
func (c *Client) Format(state fmt.State, _ rune) { _, _ = state.Write([]byte("hivehub.Client")) }

// URL returns the hub's base URL.
func (c *Client) URL() string { return c.base.String() }

// Timeout returns the time limit of one try.
func (c *Client) Timeout() time.Duration { return c.timeout }

// Close cancels all calls and waits for them. It may be called more than once.
func (c *Client) Close() {
	c.mu.Lock()
	c.closed = true
	c.mu.Unlock()
	c.cancel()
	c.work.Wait()
	c.http.CloseIdleConnections()
}

// begin registers work that Close waits for; finish ends it.
func (c *Client) begin() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.closed {
		return ErrClosed
	}
	c.work.Add(1)
	return nil
}

func (c *Client) finish() { c.work.Done() }

// Health returns nil if the hub is healthy.
func (c *Client) Health(ctx context.Context) error {
	var answer struct {
		Status string `json:"status"`
	}
	if err := c.get(ctx, request{call: callHealth, path: "/health"}, &answer); err != nil {
		return err
	}
	if answer.Status == "" {
		return invalidResponse(callHealth, "status is missing")
	}
	return nil
}

// UserDatabases returns a user's databases and quota. With [ErrNoLimits] it returns them too.
func (c *Client) UserDatabases(ctx context.Context, userID string) (UserDatabases, error) {
	answer, err := c.getQuota(ctx, callUserDatabases, userID)
	if err != nil {
		return UserDatabases{}, err
	}
	if answer.UserID == "" && answer.Wrapped.UserID == "" {
		return UserDatabases{}, wrongTenant(callUserDatabases, "")
	}
	quota, err := checkedQuota(callUserDatabases, answer, userID)
	return UserDatabases{UserID: quota.UserID, Quota: quota, Databases: answer.databaseNames()}, err
}

// UserQuota returns a user's quota. The contract does not require the user's id in the response, but if there is one,
// it must match. With [ErrNoLimits] it returns the quota too, which may have a status.
func (c *Client) UserQuota(ctx context.Context, userID string) (Quota, error) {
	answer, err := c.getQuota(ctx, callUserQuota, userID)
	if err != nil {
		return Quota{}, err
	}
	return checkedQuota(callUserQuota, answer, userID)
}

func (c *Client) getQuota(ctx context.Context, what call, userID string) (*quotaAnswer, error) {
	if err := CheckUserID(userID); err != nil {
		return nil, invalidRequest(what, err)
	}
	answer := &quotaAnswer{}
	path := strings.Replace(callTable[what].path, "{userId}", url.PathEscape(userID), 1)
	if err := c.get(ctx, request{call: what, path: path}, answer); err != nil {
		return nil, err
	}
	if other := answer.otherUser(userID); other != "" {
		return nil, wrongTenant(what, other)
	}
	return answer, nil
}

func checkedQuota(what call, answer *quotaAnswer, userID string) (Quota, error) {
	quota := answer.quota()
	quota.UserID = userID
	if err := quota.check(); err != nil {
		return Quota{}, invalidResponse(what, err.Error())
	}
	if quota.empty() {
		return quota, &CallError{Call: what.String(), Status: http.StatusOK, Kind: ErrNoLimits}
	}
	return quota, nil
}

// ReportUsage sends a user's cumulative totals. It returns the highest sequence number that the hub has for the
// cluster, user and period, which is at least that of the report.
func (c *Client) ReportUsage(ctx context.Context, report UsageReport) (uint64, error) {
	if err := report.check(); err != nil {
		return 0, invalidRequest(callUsage, err)
	}
	var answer usageAccepted
	call := request{
		call: callUsage, path: callTable[callUsage].path, body: report,
		idempotency: idempotency(report.ClusterID, report.UserID, report.Period, fmt.Sprint(report.Seq)),
	}
	if err := c.get(ctx, call, &answer); err != nil {
		return 0, err
	}
	switch {
	case answer.UserID != "" && answer.UserID != report.UserID:
		return 0, wrongTenant(callUsage, answer.UserID)
	case answer.AcceptedSeq == nil:
		return 0, invalidResponse(callUsage, "accepted_seq is missing")
	case *answer.AcceptedSeq < report.Seq:
		return 0, invalidResponse(callUsage, fmt.Sprintf("accepted_seq is %d for a report with seq %d", *answer.AcceptedSeq, report.Seq))
	}
	return *answer.AcceptedSeq, nil
}

// Users returns a page of the users that changed since a cursor. A page may be empty.
func (c *Client) Users(ctx context.Context, since Cursor) (Page[User], error) {
	return page(ctx, c, callUsers, since, decodeUsers)
}

// Keys returns a page of the keys that changed since a cursor. A page may be empty.
func (c *Client) Keys(ctx context.Context, since Cursor) (Page[Key], error) {
	return page(ctx, c, callKeys, since, decodeKeys)
}

// KeysOf returns the keys of a user. The hub has no such list, so it reads the whole feed.
func (c *Client) KeysOf(ctx context.Context, userID string) (keys []Key, err error) {
	var cursor Cursor
	for range maxPages {
		page, err := c.Keys(ctx, cursor)
		if err != nil {
			return nil, err
		}
		for _, key := range page.Rows {
			if key.UserID == userID {
				keys = append(keys, key)
			}
		}
		if len(page.Rows)+len(page.Refused) == 0 || page.Next == cursor {
			return keys, nil
		}
		cursor = page.Next
	}
	return nil, errManyPages
}

func page[Row any](ctx context.Context, c *Client, what call, since Cursor, decode func([]byte) (Page[Row], error)) (Page[Row], error) {
	if err := checkCursor(since); err != nil {
		return Page[Row]{}, invalidRequest(what, err)
	}
	query := url.Values{"since": {string(since)}}
	data, err := c.do(ctx, request{call: what, path: callTable[what].path, query: query})
	if err != nil {
		return Page[Row]{}, err
	}
	decoded, err := decode(data)
	if err != nil {
		return Page[Row]{}, invalidResponse(what, err.Error())
	}
	return decoded, nil
}

// Key returns a key. Concurrent calls for the same key share one request; ctx only ends the caller's own wait.
func (c *Client) Key(ctx context.Context, keyID string) (Key, error) {
	if err := tenancy.CheckKeyID(keyID); err != nil {
		return Key{}, invalidRequest(callKey, err)
	}
	if err := c.begin(); err != nil {
		return Key{}, &CallError{Call: callKey.String(), Kind: ErrClosed}
	}
	type outcome struct {
		key Key
		err error
	}
	done := make(chan outcome, 1)
	go func() {
		defer c.finish()
		value, err, _ := c.flights.Do(keyID, func() (any, error) {
			key, err := c.getKey(c.lifetime, keyID)
			if failed, ok := errors.AsType[*CallError](err); ok && mayBeFromProxy(failed.Status) {
				err = cmp.Or(c.CheckReached(c.lifetime), err)
			}
			return key, err
		})
		key, _ := value.(Key)
		done <- outcome{key, err}
	}()
	select {
	case got := <-done:
		return got.key, got.err
	case <-ctx.Done():
		return Key{}, &CallError{Call: callKey.String(), Kind: ErrHTTP, Cause: context.Cause(ctx)}
	}
}

func (c *Client) getKey(ctx context.Context, keyID string) (Key, error) {
	var answer Key
	path := "/api/internal/nexus/keys/" + url.PathEscape(keyID)
	if err := c.get(ctx, request{call: callKey, path: path}, &answer); err != nil {
		return Key{}, err
	}
	if answer.KeyID != keyID {
		return Key{}, wrongTenant(callKey, answer.KeyID)
	}
	if err := answer.check(); err != nil {
		return Key{}, invalidResponse(callKey, err.Error())
	}
	return answer, nil
}

// check returns an error for a report that the hub would reject.
func (r *UsageReport) check() error {
	if err := CheckUserID(r.UserID); err != nil {
		return err
	}
	if err := CheckPeriod(r.Period); err != nil {
		return err
	}
	if r.ClusterID == "" || r.Seq == 0 {
		return fmt.Errorf("a usage report needs a cluster_id and a positive seq")
	}
	return nil
}

// idempotency returns an idempotency key that is the same when a report is sent again.
func idempotency(parts ...string) string {
	sum := sha256.New()
	for _, part := range parts {
		fmt.Fprintf(sum, "%d:%s", len(part), part)
	}
	return "nexus-" + hex.EncodeToString(sum.Sum(nil)[:16])
}

func wrongTenant(what call, answered string) error {
	return &CallError{Call: what.String(), Status: http.StatusOK, Message: clip(answered), Kind: ErrWrongTenant}
}

func invalidResponse(what call, message string) error {
	return &CallError{Call: what.String(), Status: http.StatusOK, Message: clip(message), Kind: ErrSerialization}
}

func invalidRequest(what call, cause error) error {
	return &CallError{Call: what.String(), Kind: ErrValidation, Cause: cause}
}
