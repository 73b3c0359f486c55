// Package bookmark seals a log position for one tenant (R6).
//
// A bookmark is a sealed token (seal.go) with a version, the recovery epoch and the index. Clients never see a raw index.
package bookmark

import (
	"encoding/binary"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/tenancy"
)

const (
	prefix    = "nxb_"
	version   = 1
	plainSize = 1 + 4 + 8
)

var format = SealFormat{Prefix: prefix, Purpose: "nexus bookmark v1", MinPayload: plainSize, MaxToken: 256}

// ErrInvalid means that a string is not a bookmark of this tenant on this cluster.
var ErrInvalid = apierror.Sentinel(apierror.BookmarkInvalid, "the bookmark is not valid for this key on this cluster")

// Position is the content of a bookmark: the log of recovery epoch Epoch up to Index.
type Position struct {
	Epoch uint32
	Index uint64
}

// Sealer seals and opens the bookmarks of one cluster. It is safe for concurrent use.
type Sealer struct{ key *SealKey }

// NewSealer derives the cluster's bookmark key.
func NewSealer(clusterSecret []byte, clusterID string) (*Sealer, error) {
	key, err := format.NewKey(clusterSecret, clusterID)
	if err != nil {
		return nil, err
	}
	return &Sealer{key}, nil
}

// Seal returns a tenant's bookmark for a position.
func (s *Sealer) Seal(tenant tenancy.ID, p Position) string {
	plain := [plainSize]byte{version}
	binary.BigEndian.PutUint32(plain[1:], p.Epoch)
	binary.BigEndian.PutUint64(plain[5:], p.Index)
	return s.key.Seal(associated(tenant), plain[:])
}

// Open decodes a bookmark. It returns ErrInvalid for anything that this cluster did not seal for this tenant.
func (s *Sealer) Open(tenant tenancy.ID, text string) (Position, error) {
	plain, ok := s.key.Open(associated(tenant), text)
	if !ok || len(plain) != plainSize || plain[0] != version {
		return Position{}, ErrInvalid
	}
	return Position{Epoch: binary.BigEndian.Uint32(plain[1:]), Index: binary.BigEndian.Uint64(plain[5:])}, nil
}

// WellFormed reports whether a string may be the bookmark of some cluster.
func WellFormed(text string) bool {
	_, ok := format.Decode(text)
	return ok
}

func associated(tenant tenancy.ID) []byte {
	return binary.BigEndian.AppendUint64(make([]byte, 0, 8), tenant.Number())
}
