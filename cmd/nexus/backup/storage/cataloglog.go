package storage

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// ArchiveInterval is how often a node uploads new entries and renews the Head.
const ArchiveInterval = 10 * time.Second

// The records in a history's directory.
const (
	headFile  = "head.json"
	claimFile = "claim.json"
	ownerFile = "owner.json"
	// maxRecordBytes bounds a record or a key.
	maxRecordBytes = 1 << 20
)

// Log is the directory of a history in a target.
type Log struct {
	Store Store
	History
}

func (l Log) nameOf(file string) string { return l.Dir() + "/" + file }

// Head says how far the archive reaches. It is written after the segments that it speaks of.
type Head struct {
	Node string `json:"node"`
	// The archive has no gap from the entry From to the entry Index.
	From  uint64 `json:"from"`
	Index uint64 `json:"index"`
	// Every write that was acknowledged before Time is in an entry up to Index. Time advances in an idle cluster too.
	Time time.Time `json:"time"`
	// Written is the node's clock after it had the entry Index, while Time may be older than that entry. Old heads lack it.
	Written time.Time `json:"written,omitzero"`
}

// Continues reports whether the archive has all entries after an index.
func (h Head) Continues(index uint64) bool { return h.From <= index+1 }

// Head returns the head, zero if there is none.
func (l Log) Head(ctx context.Context) (Head, error) { return readLatest[Head](ctx, l, headFile) }

// SetHead replaces the head.
func (l Log) SetHead(ctx context.Context, h Head) error { return l.replace(ctx, headFile, h) }

// Claim says that a node was taking a backup at a moment. It only saves duplicate work; it is not a lock.
type Claim struct {
	Node string    `json:"node"`
	Time time.Time `json:"time"`
}

// Claim returns the claim, zero if there is none.
func (l Log) Claim(ctx context.Context) (Claim, error) { return readLatest[Claim](ctx, l, claimFile) }

// SetClaim replaces the claim.
func (l Log) SetClaim(ctx context.Context, c Claim) error { return l.replace(ctx, claimFile, c) }

// DropClaim removes the claim, or else replaces it by one without a node.
func (l Log) DropClaim(ctx context.Context) error {
	err := l.Store.Delete(ctx, l.nameOf(claimFile))
	if errors.Is(err, ErrRetained) {
		return l.SetClaim(ctx, Claim{Time: time.Now()})
	}
	return err
}

// Owner tells apart clusters with one id: nodes that lose all their data but not their certificates found such a cluster.
type Owner struct {
	// FoundedMs is when the cluster's first operator key was created, in Unix milliseconds.
	FoundedMs int64 `json:"founded_ms"`
}

// Owner returns the owner, zero if there is none.
func (l Log) Owner(ctx context.Context) (Owner, error) { return readRecord[Owner](ctx, l, ownerFile) }

// SetOwner replaces the owner.
func (l Log) SetOwner(ctx context.Context, o Owner) error { return l.writeRecord(ctx, ownerFile, o) }

// readRecord takes a damaged record for a missing one, so that it gets replaced.
func readRecord[T any](ctx context.Context, l Log, file string) (record T, err error) {
	content, err := ReadFile(ctx, l.Store, l.nameOf(file), maxRecordBytes)
	if errors.Is(err, fs.ErrNotExist) || err == nil && json.Unmarshal(content, &record) != nil {
		return *new(T), nil
	}
	return record, err
}

func (l Log) writeRecord(ctx context.Context, file string, record any) error {
	content, err := json.Marshal(record)
	if err != nil {
		return err
	}
	return WriteFile(ctx, l.Store, l.nameOf(file), content)
}

// Segment is a file with consecutive committed entries. Segments may overlap.
type Segment struct {
	First, Last uint64
	// Key is the id of the Key that it is encrypted to; "" for none.
	Key string
}

// The last index comes first, so that a listing can start at an index.
func (s Segment) file() string {
	return fmt.Sprintf("%020d-%020d-%s.nxs", s.Last, s.First, cmp.Or(s.Key, plain))
}

const keyPattern = `\d{8}T\d{6}\.\d{3}Z[A-Z2-7]{8}`

var (
	segmentName = regexp.MustCompile(`^(\d{20})-(\d{20})-(?:plain|(` + keyPattern + `))\.nxs$`)
	keyName     = regexp.MustCompile(`^key-(` + keyPattern + `)\.age$`)
)

func keyFile(id string) string { return "key-" + id + ".age" }

// Listing is what a Log holds.
type Listing struct {
	// Segments are ordered by their first index.
	Segments []Segment
	Keys     map[string]bool
}

// List returns all keys, and the segments that have entries after an index.
func (l Log) List(ctx context.Context, after uint64) (Listing, error) {
	entries, err := l.Store.List(ctx, l.Dir(), fmt.Sprintf("%020d", after+1))
	listing := Listing{Keys: map[string]bool{}}
	for _, entry := range entries {
		if parts := keyName.FindStringSubmatch(entry.Name); parts != nil {
			listing.Keys[parts[1]] = true
		}
		if parts := segmentName.FindStringSubmatch(entry.Name); parts != nil && entry.Size > 0 {
			last, badLast := strconv.ParseUint(parts[1], 10, 63)
			first, badFirst := strconv.ParseUint(parts[2], 10, 63)
			if badLast == nil && badFirst == nil && 0 < first && first <= last {
				listing.Segments = append(listing.Segments, Segment{first, last, parts[3]})
			}
		}
	}
	slices.SortStableFunc(listing.Segments, func(a, b Segment) int { return cmp.Compare(a.First, b.First) })
	return listing, err
}

// Reach returns the last index up to which all entries after an index are there, with their keys. resumes is the first
// index after that gap, 0 if the archive ends there.
func (l Listing) Reach(after uint64) (last, resumes uint64) {
	for _, s := range l.Segments {
		switch {
		case s.Key != "" && !l.Keys[s.Key]:
		case s.First > after+1:
			return after, s.First
		default:
			after = max(after, s.Last)
		}
	}
	return after, 0
}

// Expendable returns the names of the files that only a replay from before an index needs.
func (l Log) Expendable(listing Listing, index uint64, now time.Time) (names []string) {
	used := map[string]bool{}
	for _, s := range listing.Segments {
		if s.Last < index { // a restore compares the entry at the index with its backup
			names = append(names, l.nameOf(s.file()))
		} else {
			used[s.Key] = true
		}
	}
	for id := range listing.Keys {
		if made, err := time.Parse(NameTime, id[:len(NameTime)]); err == nil && !used[id] && now.Sub(made) > 2*keyLifetime {
			names = append(names, l.nameOf(keyFile(id)))
		}
	}
	return names
}

// Records returns the names of all records.
func (l Log) Records() []string {
	return []string{l.nameOf(claimFile), l.nameOf(ownerFile), l.nameOf(headFile)}
}

// ParseDir is the inverse of History.Dir.
func ParseDir(name string) (h History, ok bool) {
	at := strings.LastIndex(name, "-")
	epoch, err := strconv.ParseUint(name[at+1:], 10, 32)
	h = History{name[:max(at, 0)], uint32(epoch)}
	return h, err == nil && h.Dir() == name
}
