// Package oidctest runs an OpenID provider on loopback, for the tests of OAuth. The protocol, the login page and the tokens are
// those of github.com/zitadel/oidc and its example server; this package adds what an operator would configure there.
package oidctest

import (
	"context"
	"crypto"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/go-jose/go-jose/v4"
	"github.com/zitadel/oidc/v3/example/server/exampleop"
	"github.com/zitadel/oidc/v3/example/server/storage"
	signing "github.com/zitadel/oidc/v3/pkg/crypto"
	"github.com/zitadel/oidc/v3/pkg/op"
)

const (
	// ClientID is a public client, whose only redirect is Callback. Nothing connects to that address.
	ClientID = "agent"
	Callback = "http://127.0.0.1/callback"
	// Subject is the user as whom Login signs in.
	Subject = "id2"
	// Resource is the audience of the tokens that Token makes.
	Resource = "https://nexus.example/mcp"
)

// Provider is a running issuer. It is safe for concurrent use.
type Provider struct {
	URL string
	// Down makes it answer 503.
	Down atomic.Bool
	// Requests counts what it has received.
	Requests atomic.Int64

	t      testing.TB
	claims map[string]any

	mu   sync.Mutex
	keys []key // the last one signs; guarded by mu
}

type resourceKey struct{}

// Start starts a provider that signs with RS256, and adds claims to the tokens of logins. It stops with the test.
func Start(t testing.TB, claims map[string]any) *Provider {
	server := httptest.NewUnstartedServer(nil)
	p := &Provider{URL: "http://" + server.Listener.Addr().String(), t: t, claims: claims}
	p.AddKey(jose.RS256)
	clients := map[string]*storage.Client{ClientID: storage.NativeClient(ClientID, Callback)}
	handler := exampleop.SetupServer(p.URL, configured{storage.NewStorageWithClients(storage.NewUserStore(p.URL), clients), p}, slog.New(slog.DiscardHandler), false)
	server.Config.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if p.Requests.Add(1); p.Down.Load() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		handler.ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), resourceKey{}, r.FormValue("resource")))) // RFC 8707
	})
	server.Start()
	t.Cleanup(server.Close)
	return p
}

// AddKey publishes a new key, which signs from now on.
func (p *Provider) AddKey(algorithm jose.SignatureAlgorithm) {
	added, err := key{id: rand.Text(), algorithm: algorithm}, error(nil)
	switch algorithm {
	case jose.EdDSA:
		_, added.private, err = ed25519.GenerateKey(rand.Reader)
	case jose.ES256:
		added.private, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	default:
		added.private, err = rsa.GenerateKey(rand.Reader, 2048)
	}
	p.check(err)
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keys = append(p.keys, added)
}

// WithdrawOldKeys stops publishing all keys but the newest.
func (p *Provider) WithdrawOldKeys() {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.keys = p.keys[len(p.keys)-1:]
}

func (p *Provider) published() []key {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.keys
}

// Token returns a token of Subject for Resource that lasts an hour, with further or other claims. nil removes one.
func (p *Provider) Token(claims map[string]any) string {
	all := map[string]any{"iss": p.URL, "sub": Subject, "aud": Resource, "exp": time.Now().Add(time.Hour).Unix()}
	maps.Copy(all, claims)
	maps.DeleteFunc(all, func(_ string, value any) bool { return value == nil })
	keys := p.published()
	signer, err := op.SignerFromKey(keys[len(keys)-1])
	p.check(err)
	token, err := signing.Sign(all, signer)
	p.check(err)
	return token
}

// Login does what a person does in a browser at an authorization URL, and returns the query of the redirect to Callback.
func (p *Provider) Login(authorization string) (url.Values, error) {
	browser := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}, CheckRedirect: func(next *http.Request, _ []*http.Request) error {
		if !strings.HasPrefix(next.URL.String(), p.URL+"/") {
			return http.ErrUseLastResponse
		}
		return nil
	}}
	page, err := browser.Get(authorization)
	if err != nil {
		return nil, err
	}
	defer page.Body.Close()
	done, err := browser.PostForm(p.URL+"/login/username", url.Values{
		"id": {page.Request.URL.Query().Get("authRequestID")}, "username": {"test-user2"}, "password": {"verysecure"},
	})
	if err != nil {
		return nil, err
	}
	defer done.Body.Close()
	back, err := done.Location()
	if err != nil {
		return nil, fmt.Errorf("the login page answers %s, and the login %s", page.Status, done.Status)
	}
	return back.Query(), nil
}

func (p *Provider) check(err error) {
	if err != nil {
		p.t.Fatal(err)
	}
}

// key implements op.SigningKey, and publicKey op.Key.
type (
	key struct {
		id        string
		algorithm jose.SignatureAlgorithm
		private   crypto.Signer
	}
	publicKey struct{ key }
)

func (k key) ID() string                                  { return k.id }
func (k key) SignatureAlgorithm() jose.SignatureAlgorithm { return k.algorithm }
func (k key) Key() any                                    { return k.private }
func (k publicKey) Algorithm() jose.SignatureAlgorithm    { return k.algorithm }
func (k publicKey) Use() string                           { return "sig" }
func (k publicKey) Key() any                              { return k.private.Public() }

// configured is the example's storage with the provider's keys, and with JWTs for the resource that the client asks for.
type configured struct {
	*storage.Storage
	provider *Provider
}

func (c configured) SigningKey(context.Context) (op.SigningKey, error) {
	keys := c.provider.published()
	return keys[len(keys)-1], nil
}

func (c configured) KeySet(context.Context) (set []op.Key, _ error) {
	for _, k := range c.provider.published() {
		set = append(set, publicKey{k})
	}
	return set, nil
}

func (c configured) GetClientByClientID(ctx context.Context, id string) (op.Client, error) {
	client, err := c.Storage.GetClientByClientID(ctx, id)
	return jwtClient{client}, err
}

func (c configured) AuthRequestByCode(ctx context.Context, code string) (op.AuthRequest, error) {
	request, err := c.Storage.AuthRequestByCode(ctx, code)
	return forResource{request, ctx.Value(resourceKey{}).(string)}, err
}

func (c configured) GetPrivateClaimsFromScopes(_ context.Context, _, _ string, scopes []string) (map[string]any, error) {
	claims := map[string]any{"scope": strings.Join(scopes, " ")}
	maps.Copy(claims, c.provider.claims)
	return claims, nil
}

type jwtClient struct{ op.Client }

func (jwtClient) AccessTokenType() op.AccessTokenType { return op.AccessTokenTypeJWT }
func (jwtClient) IsScopeAllowed(scope string) bool    { return strings.HasPrefix(scope, "nexus.") }

type forResource struct {
	op.AuthRequest
	resource string
}

func (r forResource) GetAudience() []string { return []string{r.resource} }
