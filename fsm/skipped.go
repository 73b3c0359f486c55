package fsm

import (
	"errors"
	"log/slog"
	"slices"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/fsm/fields"
	"github.com/hivellm/nexus/graph/store"
)

// ErrUnreadable says that a command in the log is malformed. Every node skipped it, and it had no effect.
var ErrUnreadable = errors.New("the command is malformed: every node skipped it, and it had no effect")

// Unreadable describes a part of the log that this machine skipped: a malformed command, a malformed entry, or an entry
// that an operator told it to skip.
type Unreadable struct {
	// Index is the index of the entry, Position the command's place in it from 0, Kind the command's second byte.
	Index    uint64
	Position uint32
	Kind     uint8
	// Whole is set if the entire entry was skipped. Skipped is set if that was because of Config.SkipEntries.
	Whole, Skipped bool
}

// maxUnreadable is how many of the last skipped commands are remembered.
const maxUnreadable = 16

// unreadableState counts the skipped commands and remembers the last ones. The slice is replaced, never changed.
type unreadableState struct {
	count uint64
	last  []Unreadable
}

var unreadableSuffix = []byte("unreadable")

// skipBatch records the commands and entries that are skipped.
type skipBatch struct {
	*batchContext
	logger *slog.Logger

	changed bool
}

// malformed records and skips a malformed command, as every node does. A command from a newer release is fatal
// instead, because other nodes do apply it.
func (b *skipBatch) malformed(found Unreadable, err error) Result {
	if errors.Is(err, command.ErrUnknown) {
		b.must(err)
	}
	b.logger.Error("the log contains a malformed command: every node skips it",
		"index", found.Index, "position", found.Position, "kind", found.Kind, "whole", found.Whole, "error", err.Error())
	b.record(found)
	return Result{Err: ErrUnreadable, Index: b.entry}
}

// byOperator skips an entry because the operator asked for it.
func (b *skipBatch) byOperator() {
	b.logger.Error("skipping an entry as configured: all nodes must skip it", "index", b.entry)
	b.record(Unreadable{Index: b.entry, Whole: true, Skipped: true})
}

func (b *skipBatch) record(found Unreadable) {
	passed := &b.state.unreadable
	passed.count++
	passed.last = append(slices.Clone(passed.last[max(0, len(passed.last)-maxUnreadable+1):]), found)
	b.changed = true
}

func (c *Config) skips(index uint64) bool { return slices.Contains(c.SkipEntries, index) }

// Unreadable returns how many commands this machine has skipped, and the last ones, oldest first. It is the same on
// every node that has applied the same entries. The slice must not be changed.
func (m *StateMachine) Unreadable() (count uint64, last []Unreadable) {
	passed := m.published.Load().passed
	return passed.count, passed.last
}

func (u *unreadableState) fields(f *fields.Codec) {
	f.Uint(&u.count)
	fields.List(f, &u.last, maxUnreadable, func(f *fields.Codec, one *Unreadable) {
		f.Uint(&one.Index)
		f.Uint32(&one.Position)
		kind := uint32(one.Kind)
		f.Uint32(&kind)
		one.Kind = uint8(kind)
		f.Bool(&one.Whole)
		f.Bool(&one.Skipped)
	})
}

func encodeUnreadable(u unreadableState) []byte { return encodeSystemRecord(2, u.fields) }

func (st *state) loadUnreadable(sys store.System) error {
	return loadSystemRecords(sys, unreadableSuffix, 2, st.unreadable.fields)
}
