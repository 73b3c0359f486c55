package fsm

import (
	"slices"
	"sync"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/tenancy"
)

// retainedMarks is the number of recent DigestMark commands whose votes are retained. A few suffice, because the leader
// collects votes immediately.
const retainedMarks = 4

// Place identifies a database by tenant and database number.
type Place struct {
	Tenant   tenancy.ID
	Database tenancy.DatabaseID
}

// Vote is this node's version stamp and digest of one database at the log index of a DigestMark command (R18).
type Vote struct {
	Place
	Stamp  graph.VersionID
	Digest graph.Digest
	// Whole is true if the node knows of no damage to its copy. A vote without it never counts towards a majority.
	Whole bool
}

// Judgement is the leader's verdict for one node after comparing all voters' digests at a DigestMark command.
type Judgement struct {
	// Index is the log index of the DigestMark command.
	Index uint64
	// Minority lists the databases for which this node's digest differs from the majority's.
	Minority []Place
	// ReadOnly lists the databases for which no digest has a majority.
	ReadOnly []Place
}

// markedVotes holds this node's votes at one DigestMark command.
type markedVotes struct {
	index uint64
	votes []Vote
}

// marks retains this node's votes at the most recent DigestMark commands.
type marks struct {
	mu      sync.Mutex
	last    []markedVotes // guarded by mu
	decided uint64        // guarded by mu: the log index of the newest mark that has a verdict
}

// NextMark returns a DigestMark command for the leader to propose, with the digests of up to MaxMarkDigests databases.
// from is 0 or the position that the previous call returned, so that successive marks cycle through all databases.
func (n *Integrity) NextMark(h command.Header, from int) (mark *command.DigestMark, next int) {
	votes, next := n.Window(from)
	return markOf(h, votes), next
}

// vote returns this node's stamp and digest of the database, given its metadata.
func (d *database) vote(meta graph.Meta) Vote {
	return Vote{Place: Place{d.place.tenant, d.place.database}, Stamp: meta.Stamp, Digest: d.reportedDigest(meta), Whole: d.restrictions().damage == nil}
}

// digestMark records this node's digests of the databases that the command lists. All nodes do so at the same log
// index, so their digests are comparable. A difference from the leader's digest of the same version is logged
// immediately. Nothing is written to the store.
func (b *clusterBatch) digestMark(c *command.DigestMark) Result {
	votes := make([]Vote, 0, len(c.Digests))
	for i := range c.Digests {
		mark := &c.Digests[i]
		t, ok := b.tenants.find(mark.Tenant)
		if !ok {
			continue
		}
		d := t.byNumber(mark.Database)
		if d == nil {
			continue
		}
		vote := d.vote(d.current().meta)
		votes = append(votes, vote)
		if vote.Stamp == mark.Stamp && vote.Digest != mark.Digest {
			b.integrity.recordMismatch(Disagreement{
				Tenant: mark.Tenant, Database: mark.Database, Stamp: mark.Stamp,
				Ours: vote.Digest, Theirs: mark.Digest, Index: b.entry,
			})
		}
	}
	b.integrity.voted.add(b.entry, votes)
	return Result{}
}

func (k *marks) add(index uint64, votes []Vote) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if len(k.last) == retainedMarks {
		k.last = append(k.last[:0], k.last[1:]...)
	}
	k.last = append(k.last, markedVotes{index, votes})
}

// Votes returns this node's digests at the DigestMark with a log index, in the command's order. It returns false if the
// node did not apply that command or no longer retains its votes.
func (n *Integrity) Votes(index uint64) ([]Vote, bool) {
	n.voted.mu.Lock()
	defer n.voted.mu.Unlock()
	return n.voted.find(index)
}

// find returns the votes at the mark with a log index. The caller holds mu.
func (k *marks) find(index uint64) ([]Vote, bool) {
	for _, one := range k.last {
		if one.index == index {
			return one.votes, true
		}
	}
	return nil, false
}

// decide returns the votes at a mark and records that it has a verdict. It returns false if the mark is unknown or a
// later one already has a verdict.
func (k *marks) decide(index uint64) ([]Vote, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	votes, known := k.find(index)
	if !known || index < k.decided {
		return nil, false
	}
	k.decided = index
	return votes, true
}

// forget discards all votes. It is called when the store is replaced, so that a verdict on the old store is not applied
// to the new one.
func (k *marks) forget() {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.last = nil
}

// Judge applies the leader's verdict on a DigestMark. It stops reads of databases for which this node is in the
// minority, stops writes to those without a majority, and lifts these restrictions from the mark's other databases. It
// returns false and does nothing if the mark is unknown or a later one already has a verdict.
func (n *Integrity) Judge(j Judgement) bool {
	n.env.apply.Lock()
	defer n.env.apply.Unlock()
	votes, known := n.voted.decide(j.Index)
	if !known {
		return false
	}
	for _, vote := range votes {
		if d := n.env.registry().find(place{vote.Tenant, vote.Database}); d != nil {
			n.setVerdict(d, slices.Contains(j.Minority, vote.Place), slices.Contains(j.ReadOnly, vote.Place))
		}
	}
	return true
}

// setVerdict sets the restrictions that result from a digest comparison, and logs any change. The caller holds apply.
func (n *Integrity) setVerdict(d *database, halted, readOnly bool) {
	before := d.restrictions()
	if before.halted == halted && before.readOnly == readOnly {
		return
	}
	n.env.logger.Error("database health changed", "tenant", d.place.tenant.String(), "database", d.Name,
		"reads stopped", halted || before.damage != nil, "read-only", readOnly)
	n.setHealth(d, &health{damage: before.damage, halted: halted, readOnly: readOnly})
}

// CheckWritable returns ErrDamaged or ErrReadOnly if a database does not accept writes on this node, and nil otherwise.
func (n *Integrity) CheckWritable(t tenancy.ID, db tenancy.DatabaseID) error {
	d := n.env.registry().find(place{t, db})
	if d == nil {
		return nil // the caller's own lookup reports an unknown database
	}
	if err := d.readError(); err != nil {
		return err
	}
	if d.restrictions().readOnly {
		return ErrReadOnly
	}
	return nil
}

// maxDisagreements is the number of recent digest mismatches that a node remembers.
const maxDisagreements = 64

// Disagreement records that this node's digest of a database differs from the leader's digest of the same version
// (R18).
type Disagreement struct {
	Tenant       tenancy.ID
	Database     tenancy.DatabaseID
	Stamp        graph.VersionID
	Ours, Theirs graph.Digest
	// Index is the log index of the DigestMark command that revealed the mismatch.
	Index uint64
}

// recordMismatch logs and records a digest mismatch. The caller holds apply.
func (n *Integrity) recordMismatch(d Disagreement) {
	n.env.logger.Error("digest differs from the leader's", "tenant", d.Tenant.String(), "database", uint32(d.Database),
		"stamp", d.Stamp.String(), "ours", d.Ours.String(), "leaders", d.Theirs.String())
	if len(n.disagreements) == maxDisagreements {
		n.disagreements = append(n.disagreements[:0], n.disagreements[1:]...)
	}
	n.disagreements = append(n.disagreements, d)
}

// Disagreements returns the most recent digest mismatches between this node and the leader.
func (n *Integrity) Disagreements() []Disagreement {
	n.env.apply.Lock()
	defer n.env.apply.Unlock()
	return append([]Disagreement(nil), n.disagreements...)
}
