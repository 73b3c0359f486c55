package logstore

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"slices"
	"sync"
	"sync/atomic"

	hraft "github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"
	"github.com/hashicorp/raft-wal/segment"
	"github.com/hashicorp/raft-wal/types"
)

// segmentsKey is the key, among the stable values, of the list of segments.
const segmentsKey = "nexus/segments"

// segmentList is raft-wal's list of its segments. It is kept in raft.db as a stable value.
type segmentList struct {
	mu     sync.Mutex // guards all below
	state  types.PersistentState
	stable hraft.StableStore // nil while the segments are being created
	broken error             // of a write that the library may have only logged
}

// Load implements types.MetaStore.
func (l *segmentList) Load(string) (types.PersistentState, error) { return l.current(), nil }

func (l *segmentList) current() types.PersistentState {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.state
}

// CommitState implements types.MetaStore.
func (l *segmentList) CommitState(state types.PersistentState) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.broken != nil {
		return l.broken
	}
	state.Segments = slices.Clone(state.Segments)
	for i := range state.Segments {
		state.Segments[i].Codec = sealedCodecID
	}
	if l.stable != nil {
		encoded, err := json.Marshal(state)
		if err == nil {
			err = l.stable.Set([]byte(segmentsKey), encoded)
		}
		if err != nil {
			if !harmless(err) {
				l.broken = err
			}
			return err
		}
	}
	l.state = state
	return nil
}

// GetStable implements types.MetaStore. Stable values never pass through the library.
func (*segmentList) GetStable([]byte) ([]byte, error) { return nil, errors.ErrUnsupported }

// SetStable implements types.MetaStore.
func (*segmentList) SetStable(_, _ []byte) error { return errors.ErrUnsupported }

// Close implements types.MetaStore.
func (*segmentList) Close() error { return nil }

// sealedCodecID marks segments of sealed entries. The library gives new segments the id of its own codec, whichever is in
// use, and then refuses them; so the list and the filer set it.
const sealedCodecID = wal.FirstExternalCodecID + 1

// sealedCodec passes stored values through the library as the Data of an entry.
type sealedCodec struct{}

// ID implements wal.Codec.
func (sealedCodec) ID() uint64 { return sealedCodecID }

// Encode implements wal.Codec. The library gives each entry a new buffer, which it only reads until the append returns: that
// buffer can have the entry's own bytes instead of a copy.
func (sealedCodec) Encode(carrier *hraft.Log, to io.Writer) error {
	if buffer, ok := to.(*bytes.Buffer); ok && buffer.Cap() == 0 {
		*buffer = *bytes.NewBuffer(slices.Clip(carrier.Data))
		return nil
	}
	_, err := to.Write(carrier.Data)
	return err
}

// Decode implements wal.Codec.
func (sealedCodec) Decode(value []byte, carrier *hraft.Log) error {
	carrier.Data = bytes.Clone(value)
	return nil
}

// sealedFiler creates segments with sealedCodecID.
type sealedFiler struct {
	*segment.Filer
	failed *atomic.Bool // set if a segment that is listed already could not be created
}

// Create implements types.SegmentFiler.
func (f sealedFiler) Create(info types.SegmentInfo) (types.SegmentWriter, error) {
	info.Codec = sealedCodecID
	created, err := f.Filer.Create(info)
	if err != nil {
		f.failed.Store(true)
	}
	return created, err
}
