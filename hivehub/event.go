package hivehub

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

// Headers of an event.
const (
	HeaderSignature = "X-Hivehub-Signature"
	HeaderTimestamp = "X-Hivehub-Timestamp"
	HeaderNonce     = "X-Hivehub-Nonce"
)

const (
	// EventWindow is how much an event's time may differ from now, in either direction.
	EventWindow = 300 * time.Second
	// NonceMemory is how long a nonce is remembered: an event that arrives EventWindow early stays valid until
	// EventWindow after its time.
	NonceMemory = 600 * time.Second
	// MaxEventBody is the maximum size of an event's body, in bytes.
	MaxEventBody = 64 << 10
	// MaxNonces limits the remembered nonces, which allows 163 signed events a second.
	MaxNonces = 100_000
	// MinEventsSecret is the minimum length of the secret, in bytes.
	MinEventsSecret = 16

	minNonce, maxNonce = 16, 64
	maxEventType       = 64
)

// Errors of Verifier.
var (
	// ErrEventSignature says that an event's signature or time is invalid, or that it is a replay. The sender does not
	// learn which.
	ErrEventSignature = apierror.Sentinel(apierror.InvalidToken, "the event has no valid signature of the hub")
	// ErrEventBody says that a signed body is not a valid event.
	ErrEventBody = apierror.Sentinel(apierror.BadRequest, "the event's body is invalid")
	// ErrEventOverload says that there are too many events to remember their nonces.
	ErrEventOverload = apierror.Sentinel(apierror.Overloaded, "too many events")
)

// SignedEvent is an unverified event.
type SignedEvent struct {
	Signature, Timestamp, Nonce string
	Body                        []byte
}

// PullNow is a verified event. It only asks for a pull from the hub; the rest of its body is ignored.
type PullNow struct {
	// Reason is the event's type for the log, short and printable.
	Reason string
}

// SignEvent returns the signature of an event: HMAC-SHA256 over timestamp.nonce.body in lower-case hexadecimal.
func SignEvent(secret tenancy.Secret, timestamp, nonce string, body []byte) string {
	mac := hmac.New(sha256.New, []byte(secret.Reveal()))
	mac.Write([]byte(timestamp + "." + nonce + "."))
	mac.Write(body)
	return hex.EncodeToString(mac.Sum(nil))
}

// Verifier verifies events. The current time is a parameter. Safe for concurrent use.
type Verifier struct {
	secret tenancy.Secret

	mu     sync.Mutex
	nonces map[string]struct{} // guarded by mu
	order  []rememberedNonce   // guarded by mu; oldest first
}

type rememberedNonce struct {
	nonce string
	until time.Time
}

// NewVerifier returns a verifier with a secret of at least MinEventsSecret bytes. Its error is ErrConfiguration.
func NewVerifier(secret tenancy.Secret) (*Verifier, error) {
	if len(secret.Reveal()) < MinEventsSecret {
		return nil, fmt.Errorf("%w: the secret for events must have at least %d bytes", ErrConfiguration, MinEventsSecret)
	}
	return &Verifier{secret: secret, nonces: map[string]struct{}{}}, nil
}

// Format never prints the secret, whatever the verb.
func (v *Verifier) Format(state fmt.State, _ rune) { _, _ = state.Write([]byte("hivehub.Verifier")) }

// Verify verifies an event. Only nonces of events with a valid signature are remembered, so only the hub can fill the
// memory.
func (v *Verifier) Verify(now time.Time, event SignedEvent) (PullNow, error) {
	if len(event.Body) > MaxEventBody || !v.signed(event) || !withinWindow(now, event.Timestamp) {
		return PullNow{}, ErrEventSignature
	}
	if err := v.remember(now, event.Nonce); err != nil {
		return PullNow{}, err
	}
	var body struct {
		Type string `json:"type"`
	}
	if err := json.Unmarshal(event.Body, &body); err != nil {
		return PullNow{}, fmt.Errorf("%w: it is not valid JSON", ErrEventBody)
	}
	if body.Type == "" || len(body.Type) > maxEventType || !readable(body.Type) {
		return PullNow{}, fmt.Errorf("%w: type must be 1 to %d printable bytes", ErrEventBody, maxEventType)
	}
	return PullNow{Reason: body.Type}, nil
}

// signed reports whether the signature is valid. Neither timestamp nor nonce can contain a dot, so the signed text is
// unambiguous.
func (v *Verifier) signed(event SignedEvent) bool {
	given, err := hex.DecodeString(event.Signature)
	if err != nil || len(given) != sha256.Size || !validNonce(event.Nonce) || !isNumber(event.Timestamp) {
		return false
	}
	mac := hmac.New(sha256.New, []byte(v.secret.Reveal()))
	mac.Write([]byte(event.Timestamp + "." + event.Nonce + "."))
	mac.Write(event.Body)
	return hmac.Equal(given, mac.Sum(nil))
}

// withinWindow reports whether a Unix time in seconds is close enough to now.
func withinWindow(now time.Time, timestamp string) bool {
	seconds, err := strconv.ParseInt(timestamp, 10, 64)
	if err != nil {
		return false
	}
	distance := now.Sub(time.Unix(seconds, 0)) // saturates
	return distance >= -EventWindow && distance <= EventWindow
}

func (v *Verifier) remember(now time.Time, nonce string) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	for len(v.order) > 0 && now.After(v.order[0].until) {
		delete(v.nonces, v.order[0].nonce)
		v.order = v.order[1:]
	}
	if _, seen := v.nonces[nonce]; seen {
		return ErrEventSignature
	}
	if len(v.order) >= MaxNonces {
		return ErrEventOverload
	}
	v.nonces[nonce] = struct{}{}
	v.order = append(v.order, rememberedNonce{nonce, now.Add(NonceMemory)})
	return nil
}

func isNumber(text string) bool {
	for i := range len(text) {
		if text[i] < '0' || text[i] > '9' {
			return false
		}
	}
	return text != ""
}

func validNonce(text string) bool {
	if len(text) < minNonce || len(text) > maxNonce {
		return false
	}
	for i := range len(text) {
		c := text[i]
		if (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && c != '-' && c != '_' {
			return false
		}
	}
	return true
}
