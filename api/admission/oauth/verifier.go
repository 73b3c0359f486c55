package oauth

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"time"

	"github.com/go-jose/go-jose/v4"
)

// MaxTokenBytes is the longest token. It fits into the login message of every protocol.
const MaxTokenBytes = 15 << 10

var errTooLong = fmt.Errorf("it has more than %d bytes", MaxTokenBytes)

// IsToken reports whether a credential has the form of a signed or an encrypted JWT, valid or not.
func IsToken(credential string) bool {
	if dots := strings.Count(credential, "."); dots != 2 && dots != 4 || len(credential) < 4 {
		return false
	}
	start, err := base64.RawURLEncoding.DecodeString(credential[:4])
	return err == nil && len(start) > 0 && start[0] == '{'
}

// Verifier checks tokens. It is safe for concurrent use, and needs Run.
type Verifier struct {
	settings Settings
	issuer   *issuer
}

// NewVerifier returns a verifier, or the error of Settings.Check. It does not contact the issuer. transport may be nil.
func NewVerifier(s Settings, transport http.RoundTripper, logger *slog.Logger) (*Verifier, error) {
	if err := s.Check(); err != nil {
		return nil, err
	}
	client := newClient()
	client.Transport = cmp.Or(transport, client.Transport)
	fetch := func(ctx context.Context) (*keySet, error) { return s.fetchKeySet(ctx, client) }
	return &Verifier{settings: s.WithDefaults(), issuer: newIssuer(fetch, logger)}, nil
}

// Run keeps the issuer's keys current until ctx ends.
func (v *Verifier) Run(ctx context.Context) { v.issuer.run(ctx) }

// Settings returns the effective settings.
func (v *Verifier) Settings() Settings { return v.settings }

// KeysAge returns how long ago the issuer's keys were fetched, and false if they never were.
func (v *Verifier) KeysAge() (time.Duration, bool) {
	if last := v.issuer.last.Load(); last != nil {
		return time.Since(last.at), true
	}
	return 0, false
}

// IssuerStatus is what a node knows of the issuer.
type IssuerStatus struct {
	URL string
	// Keys counts the signing keys in use. Age is the time since they were fetched, 0 if they never were.
	Keys int
	Age  time.Duration
	// Error is why the last fetch failed.
	Error string
}

// IssuerStatus returns the outcome of the last fetch. It sends no request.
func (v *Verifier) IssuerStatus() IssuerStatus {
	status := IssuerStatus{URL: v.settings.Issuer}
	if age, fetched := v.KeysAge(); fetched {
		status.Age = max(age, time.Second)
	}
	if set := v.issuer.current(time.Now()); set != nil {
		status.Keys = len(set.keys)
	}
	if err := v.issuer.failure.Load(); err != nil && *err != nil {
		status.Error = (*err).Error()
	}
	return status
}

// Verify returns what a token allows now. The error is ErrIssuerDown, or else says for the client what is wrong with "it", the
// token; it may wrap ErrExpired or ErrNoPermission.
func (v *Verifier) Verify(token string) (Grant, error) {
	if len(token) > MaxTokenBytes {
		return Grant{}, errTooLong
	}
	now := time.Now()
	hash := sha256.Sum256([]byte(token))
	set := v.issuer.current(now)
	if set != nil {
		if grant, ok := set.recall(hash); ok && now.UnixMilli() < grant.ExpiresAtMs {
			return grant, nil
		}
	}
	signed, err := parse(token)
	if err != nil {
		return Grant{}, err
	}
	// The claims are checked first, so that a token of another service never makes this node wait for the issuer.
	payload := signed.UnsafePayloadWithoutVerification()
	registered, err := v.settings.checkRegistered(payload, now)
	if err != nil {
		return Grant{}, err
	}
	if set, err = v.checkSignature(set, signed); err != nil {
		return Grant{}, err
	}
	grant, err := v.settings.grantOf(payload, registered)
	if err == nil {
		set.remember(hash, grant)
	}
	return grant, err
}

func parse(token string) (*jose.JSONWebSignature, error) {
	signed, err := jose.ParseSignedCompact(token, algorithms)
	if _, unexpected := errors.AsType[*jose.ErrUnexpectedSignatureAlgorithm](err); unexpected {
		return nil, fmt.Errorf("it must be signed with one of %v", algorithms)
	} else if err != nil {
		return nil, errors.New("it is not a signed JWT; encrypted ones are not supported")
	}
	return signed, nil
}

// checkSignature returns the set that verifies the signature: the given one, which may be nil, or a newer one.
func (v *Verifier) checkSignature(set *keySet, signed *jose.JSONWebSignature) (*keySet, error) {
	if set != nil {
		if err := set.check(signed); err != errUnknownKey {
			return set, err
		}
	}
	set, err := v.issuer.await()
	if err != nil {
		return nil, err
	}
	return set, set.check(signed)
}
