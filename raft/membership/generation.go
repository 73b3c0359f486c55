package membership

import (
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"sync"
	"time"
)

// This file tells a data directory from an older copy of it. A voter that comes back from such a copy has forgotten
// entries that it acknowledged, and votes that it gave.
//
// A node counts generations in its directory: one at each start, and one every few seconds while its log grows. It stores each
// before it tells its peers, which store it too. So no peer can remember a generation of an earlier process that is above the
// one that this process found, unless the directory was put back.
//
// It must never know how messages travel, or what is in the log.

// GenerationStore is durable storage in the data directory.
type GenerationStore interface {
	Set(key, value []byte) error
}

// GenerationKey is the key of the record in the GenerationStore.
const GenerationKey = "nexus/generations"

// GenerationMark is what a node says of itself, and what others remember of it.
type GenerationMark struct {
	// Process is random for each start.
	Process string `json:"process"`
	// Found is the generation that the process found in its directory, Generation the one that it has reached.
	Found      uint64 `json:"found"`
	Generation uint64 `json:"generation"`
	// Peer is the node's address.
	Peer string `json:"peer"`
}

// olderThan reports whether the process started from a copy that was made before a remembered mark.
func (m GenerationMark) olderThan(remembered GenerationMark) bool {
	return m.Process != remembered.Process && m.Found < remembered.Generation
}

// Greeting is what two nodes tell each other.
type Greeting struct {
	Own  GenerationMark            `json:"own"`
	Seen map[string]GenerationMark `json:"seen"` // by node id
	// Starting says that the node takes no part in Raft yet, Acknowledged that this process has stored entries.
	Starting     bool `json:"starting"`
	Acknowledged bool `json:"acknowledged"`
}

// Verdicts on this node's directory. They are stored: starting again changes nothing.
var (
	// ErrOlderCopy says that the directory was put back from an older copy.
	ErrOlderCopy = errors.New("is an older copy: another node remembers a later state of it, with writes and votes that this copy lacks")
	// ErrLeftBehind says that the cluster went on with the help of an older copy while this node, which knew better, was down.
	ErrLeftBehind = errors.New("may hold acknowledged writes that the cluster has lost: while this node was down, another one was restored from an older copy")
)

// ErrPeerOlder says that the directory of the other node is an older copy.
var ErrPeerOlder = errors.New("the other node was restored from an older copy of its data directory")

// record is what is stored.
type record struct {
	Generation uint64                    `json:"generation"`
	Seen       map[string]GenerationMark `json:"seen"`
	OlderCopy  bool                      `json:"older_copy,omitempty"`
	LeftBehind bool                      `json:"left_behind,omitempty"`
}

func (r record) verdict() error {
	switch {
	case r.OlderCopy:
		return ErrOlderCopy
	case r.LeftBehind:
		return ErrLeftBehind
	}
	return nil
}

// GenerationRegister holds the generations of a node and of its peers. Safe for concurrent use.
type GenerationRegister struct {
	store  GenerationStore
	nodeID string
	start  GenerationMark

	changing chan struct{} // holds a value during a change, which may wait for a stalled disk
	mu       sync.Mutex
	stored   record // written under changing and mu; Seen is replaced, never changed
}

// openGenerationRegister takes what is stored under GenerationKey, nil for nothing. Its error may be a verdict.
func openGenerationRegister(store GenerationStore, encoded []byte, nodeID, address string) (*GenerationRegister, error) {
	r := &GenerationRegister{store: store, nodeID: nodeID, changing: make(chan struct{}, 1), stored: record{Seen: map[string]GenerationMark{}}}
	if len(encoded) > 0 {
		if err := json.Unmarshal(encoded, &r.stored); err != nil {
			return nil, fmt.Errorf("has a damaged record of generations: %w", err)
		}
	}
	r.start = GenerationMark{Process: rand.Text(), Found: r.stored.Generation, Peer: address}
	return r, r.stored.verdict()
}

// Advance begins a generation, and forgets the nodes that are gone.
func (r *GenerationRegister) Advance(gone func(nodeID string) bool) error {
	return r.change(func(next *record) {
		next.Generation++
		maps.DeleteFunc(next.Seen, func(id string, _ GenerationMark) bool { return gone(id) })
	})
}

// Greeting returns what to tell another node.
func (r *GenerationRegister) Greeting(starting, acknowledged bool) Greeting {
	r.mu.Lock()
	defer r.mu.Unlock()
	own := r.start
	own.Generation = r.stored.Generation
	return Greeting{Own: own, Seen: r.stored.Seen, Starting: starting, Acknowledged: acknowledged}
}

// Meet compares this node's greeting with that of another node, which comes to the same result. Errors: a verdict,
// ErrPeerOlder, the store's.
func (r *GenerationRegister) Meet(ours Greeting, nodeID string, theirs Greeting) error {
	if ours.Own.olderThan(theirs.Seen[r.nodeID]) && !goesOn(ours, theirs) {
		return errors.Join(ErrOlderCopy, r.change(func(next *record) { next.OlderCopy = true }))
	}
	switch remembered := ours.Seen[nodeID]; {
	case theirs.Own == remembered:
		return nil
	case !theirs.Own.olderThan(remembered):
		return r.changeBefore(time.After(maxMarkWait), func(next *record) {
			if theirs.Own.Generation >= next.Seen[nodeID].Generation {
				next.Seen[nodeID] = theirs.Own
			}
		})
	case goesOn(theirs, ours):
		return errors.Join(ErrLeftBehind, r.change(func(next *record) { next.LeftBehind = true }))
	}
	return ErrPeerOlder
}

// goesOn reports whether it is too late to refuse an older copy: the cluster has a new history with it, which would overwrite
// what only the witness still has.
func goesOn(older, witness Greeting) bool { return older.Acknowledged && witness.Starting }

// maxMarkWait is how long another node's mark waits for earlier changes. Marks keep arriving while the disk stalls, and each
// supersedes the one before.
const maxMarkWait = 10 * time.Second

var errStalled = errors.New("an earlier write still waits for the disk")

// change stores a changed record, and only then uses it.
func (r *GenerationRegister) change(edit func(next *record)) error { return r.changeBefore(nil, edit) }

func (r *GenerationRegister) changeBefore(timeout <-chan time.Time, edit func(next *record)) error {
	select {
	case r.changing <- struct{}{}:
		defer func() { <-r.changing }()
	case <-timeout:
		return errStalled
	}
	next := r.stored
	next.Seen = maps.Clone(next.Seen)
	edit(&next)
	encoded, err := json.Marshal(next)
	if err == nil {
		err = r.store.Set([]byte(GenerationKey), encoded)
	}
	if err == nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.stored = next
	}
	return err
}
