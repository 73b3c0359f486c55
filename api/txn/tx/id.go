package tx

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/txn/bookmark"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/tenancy"
)

const (
	idPrefix   = "nxt_"
	idOfClient = 1 // the first byte of the payload
	idHeld     = 2
	idFixed    = 1 + 8 + 8
	maxNodeID  = 100 // so that the text fits an idempotency key (fsm.MaxIdempotencyKey)
)

var idFormat = bookmark.SealFormat{Prefix: idPrefix, Purpose: "nexus transaction v1", MinPayload: idFixed + 1, MaxToken: command.MaxIdempotencyKey}

// ErrUnknown means that a string is not the id of a transaction of this tenant on this cluster.
var ErrUnknown = apierror.Sentinel(apierror.NotFound, "there is no such transaction")

// ErrMoved means that a transaction was open when its tenant moved to another cell.
var ErrMoved = apierror.Sentinel(apierror.Conflict, "the tenant has moved to another cell, which ended the transaction without an effect; run it again")

// IsID reports whether a string has the form of an id, of whichever cluster.
func IsID(text string) bool {
	return strings.HasPrefix(text, idPrefix) && len(text) <= command.MaxIdempotencyKey
}

// ID identifies a transaction and where it is held. The text is opaque, cannot be guessed, and works only for its tenant. It
// is also the key under which the outcome of the commit is recorded (R14).
type ID struct {
	Text string
	// Node is the id of the node that holds the transaction, and Term the term that it leads.
	Node string
	Term uint64
	// BegunMs is when the transaction began, as fsm.Time.ElapsedMs.
	BegunMs int64
	// Held means that a client's connection holds the transaction, so only nodes know the id. Such a client sends a commit
	// once, and its outcome is not recorded.
	Held bool
}

// Here returns the id of a transaction that only this process knows. Its Term is always HereTerm.
func Here(number uint64) ID {
	return ID{Text: strconv.FormatUint(number, 36), Term: HereTerm, Held: true}
}

// HereTerm is the term of a table whose transactions belong to no leader.
const HereTerm = 1

// Request returns the id by which watches find the commit.
func (id ID) Request() command.RequestID {
	sum := sha256.Sum256([]byte(id.Text))
	return command.RequestID(sum[:16])
}

// IdempotencyKey returns the key under which the machine records the commit, or nil if it records nothing. arrivedMs is when
// the first attempt arrived.
func (id ID) IdempotencyKey(arrivedMs int64) *command.IdempotencyKey {
	if id.Held {
		return nil
	}
	return &command.IdempotencyKey{Key: id.Text, Hash: sha256.Sum256([]byte("commit " + id.Text)), ArrivedMs: arrivedMs, Last: true}
}

// Sealer creates and decodes the transaction ids of one cluster. It is safe for concurrent use.
type Sealer struct{ key *bookmark.SealKey }

// NewSealer derives the cluster's key for transaction ids.
func NewSealer(clusterSecret []byte, clusterID string) (*Sealer, error) {
	key, err := idFormat.NewKey(clusterSecret, clusterID)
	if err != nil {
		return nil, err
	}
	return &Sealer{key}, nil
}

// Seal returns id with a new text, for a tenant's transaction. A node's id may have at most 100 bytes.
func (s *Sealer) Seal(tenant tenancy.ID, id ID) (ID, error) { return s.seal(ofTenant(tenant), id) }

// SealFor is Seal for a caller. Only callers with the same databases, data role and attributes can open the id, so that none
// reads, commits or ends a transaction on data that it cannot use.
func (s *Sealer) SealFor(p tenancy.Principal, id ID) (ID, error) { return s.seal(ofCaller(p), id) }

func (s *Sealer) seal(owner []byte, id ID) (ID, error) {
	if len(id.Node) == 0 || len(id.Node) > maxNodeID {
		return ID{}, fmt.Errorf("a node id of %d bytes does not fit into a transaction id", len(id.Node))
	}
	kind := byte(idOfClient)
	if id.Held {
		kind = idHeld
	}
	plain := append(make([]byte, 0, idFixed+maxNodeID), kind)
	plain = binary.BigEndian.AppendUint64(plain, id.Term)
	plain = binary.BigEndian.AppendUint64(plain, uint64(id.BegunMs))
	plain = append(plain, id.Node...)
	id.Text = s.key.Seal(owner, plain)
	return id, nil
}

// Open decodes an id. It returns ErrUnknown for anything that this cluster did not create for this tenant.
func (s *Sealer) Open(tenant tenancy.ID, text string) (ID, error) {
	return s.open(ofTenant(tenant), text)
}

// OpenFor decodes what SealFor returned.
func (s *Sealer) OpenFor(p tenancy.Principal, text string) (ID, error) {
	return s.open(ofCaller(p), text)
}

func (s *Sealer) open(owner []byte, text string) (ID, error) {
	plain, ok := s.key.Open(owner, text)
	if !ok || plain[0] != idOfClient && plain[0] != idHeld {
		return ID{}, ErrUnknown
	}
	return ID{
		Text: text, Term: binary.BigEndian.Uint64(plain[1:]), BegunMs: int64(binary.BigEndian.Uint64(plain[9:])),
		Node: string(plain[idFixed:]), Held: plain[0] == idHeld,
	}, nil
}

func ofTenant(tenant tenancy.ID) []byte {
	return binary.BigEndian.AppendUint64(nil, tenant.Number())
}

func ofCaller(p tenancy.Principal) []byte {
	owner := append(ofTenant(p.Tenant()), strings.Join(p.Binding().Databases(), ",")...)
	if r := p.Binding().Restriction(); !r.IsZero() {
		owner = fmt.Appendf(owner, "\x00%s\x00%s", r.Role(), r.AttributeText())
	}
	return owner
}
