package fsm

import (
	"errors"
	"testing"

	"github.com/cockroachdb/pebble/v2/vfs"
	hraft "github.com/hashicorp/raft"
	"pgregory.net/rapid"

	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/scripts/test/seed"
	"github.com/hivellm/nexus/tenancy"
)

// parts builds a multi-part write on a database's applied version, and returns it with the resulting version.
func (r *rig) parts(t tenancy.ID, db tenancy.DatabaseID, limits graph.PartLimits, do func(*graph.Draft)) ([]command.Command, graph.Meta) {
	r.t.Helper()
	base, err := r.m.Graph(t, db)
	if err != nil {
		r.t.Fatal(err)
	}
	var commands []command.Command
	part := func(p graph.Part, last bool) {
		meta := p.Built.Meta()
		c := &command.GraphWrite{Tenant: t, Database: db, Changes: p.Changes, Part: &command.Part{Number: uint32(len(commands)), Last: last},
			Size: &command.Size{Nodes: meta.Nodes, Relationships: meta.Relationships, Bytes: meta.Bytes}}
		c.Header = r.header()
		if last {
			c.Stats = []byte("stats")
		}
		commands = append(commands, c)
	}
	next := func() graph.VersionID {
		r.sequence++
		return graph.VersionID{Term: r.term, Sequence: r.sequence}
	}
	d := graph.NewDraft(base, next(), graph.DraftLimits{MaxOperations: 50_000, MaxBytes: 4 << 20})
	d.HandOut(limits, next, func(p graph.Part) (graph.PartLimits, error) { part(p, false); return limits, nil })
	do(d)
	if err := d.Check(); err != nil {
		r.t.Fatal(err)
	}
	rest := d.LastPart()
	part(rest, true)
	return commands, rest.Built.Meta()
}

func foldAll(t rapid.TB, m *StateMachine) {
	t.Helper()
	if err := m.LayerMerger().Merge(func(bool) error { return nil }); err != nil {
		t.Fatal(err)
	}
}

// TestParts_AreOneWrite applies a log of ordinary writes, multi-part writes and aborted multi-part writes. No part is
// visible before the last. Another machine ends with identical bytes, even if it restarts, evicts or restores a
// snapshot between parts.
func TestParts_AreOneWrite(t *testing.T) {
	seed.Check(t, func(t *rapid.T) {
		r := newRapidRig(t)
		defer r.m.Close()
		id := r.tenant("a")
		digest := func() graph.Meta {
			meta, err := r.m.Meta(id, 0)
			if err != nil {
				t.Fatal(err)
			}
			return meta
		}
		for range rapid.IntRange(1, 8).Draw(t, "writes") {
			do := func(d *graph.Draft) {
				for range rapid.IntRange(1, 6).Draw(t, "steps") {
					mutate(t, d)
				}
			}
			before, usage := digest(), r.m.Registry().Usage(id)
			if rapid.IntRange(0, 3).Draw(t, "how") == 0 {
				r.must(r.write(id, 0, do))
				continue
			}
			commands, made := r.parts(id, 0, graph.PartLimits{MaxOperations: rapid.IntRange(1, 4).Draw(t, "part"), MaxBytes: 1 << 10}, do)
			end := rapid.IntRange(0, 2*len(commands)).Draw(t, "end")
			for n, c := range commands {
				if n == end {
					break
				}
				if r.must(c); n < len(commands)-1 && (digest() != before || r.m.Registry().Usage(id) != usage) {
					t.Fatalf("part %d of %d is seen", n, len(commands))
				}
			}
			switch {
			case end >= len(commands):
				if got := digest(); got != made {
					t.Fatalf("%+v, the draft made %+v", got, made)
				}
			case rapid.Bool().Draw(t, "given up"):
				r.must(&command.GiveUpWrite{Header: r.header(), Tenant: id})
			case rapid.Bool().Draw(t, "new term"):
				r.term++
				r.must(&command.TermStart{Header: r.header(), NodeID: "n2"})
				if end > 0 {
					r.refuse(commands[end], ErrConflict)
				}
			}
			if rapid.Bool().Draw(t, "fold") {
				foldAll(t, r.m)
			}
			loadAll(t, r.m)
		}
		r.term++
		r.must(&command.TermStart{Header: r.header(), NodeID: "n2"})
		foldAll(t, r.m)
		other := replayed(t, r.log)
		defer other.Close()
		same(t, r.m, other)
		loadAll(t, other)
	})
}

func TestParts_ARefusedPartEndsTheWrite(t *testing.T) {
	for name, c := range map[string]struct {
		applied   int // parts before the refused one
		meanwhile func(*rig, tenancy.ID)
		want      func(error) bool
	}{
		"another write came first": {0, func(r *rig, id tenancy.ID) { r.must(r.write(id, 0, create(1, 0))) }, isError(ErrConflict)},
		"a lower quota":            {1, func(r *rig, _ tenancy.ID) { r.limitNodes(5) }, overQuota},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			id := r.shop()
			parts, _ := r.parts(id, 0, graph.PartLimits{MaxOperations: 2, MaxBytes: 1 << 10}, people(0, 8))
			if c.applied > 0 {
				r.must(parts[0])
			}
			c.meanwhile(r, id)
			before := r.version(id).Meta()
			r.refuseUnchanged(id, parts[c.applied], c.want)
			r.refuseUnchanged(id, parts[c.applied+1], isError(ErrConflict))
			if evictAll(r.m); r.version(id).Meta() != before {
				t.Errorf("the records are of %+v, want %+v", r.version(id).Meta(), before)
			}
		})
	}
}

// A move would otherwise send the end of a write without its beginning.
func TestTap_OverflowsIfItHasMissedAPart(t *testing.T) {
	r := newRig(t)
	id := r.shop()
	parts, _ := r.parts(id, 0, graph.PartLimits{MaxOperations: 2, MaxBytes: 1 << 10}, people(0, 8))
	r.must(parts[0])
	tap := r.m.Tap(id)
	defer tap.Close()
	r.apply(parts[1:]...)
	r.must(r.write(id, 0, create(1, 0)))
	if taken, err := tap.Take(); !errors.Is(err, ErrTapOverflow) || len(taken.Writes) > 0 {
		t.Errorf("got %d writes and %v", len(taken.Writes), err)
	}
}

// replayed applies a log to a second machine, with restarts, evictions and snapshots between the entries.
func replayed(t *rapid.T, log []*hraft.Log) *StateMachine {
	fs := vfs.NewMem()
	m := openMachine(t, fs)
	for rest := log; len(rest) > 0; {
		n := rapid.IntRange(1, min(4, len(rest))).Draw(t, "batch")
		m.ApplyBatch(rest[:n])
		rest = rest[n:]
		switch rapid.IntRange(0, 9).Draw(t, "between") {
		case 0:
			if err := m.Close(); err != nil {
				t.Fatal(err)
			}
			m = openMachine(t, fs)
		case 1:
			freshFS := vfs.NewMem()
			fresh := openMachine(t, freshFS)
			transfer(t, m, fresh)
			if err := m.Close(); err != nil {
				t.Fatal(err)
			}
			m, fs = fresh, freshFS
		case 2:
			evictAll(m)
		case 3:
			loadAll(t, m)
		case 4:
			if _, err := m.merger.step(); err != nil {
				t.Fatal(err)
			}
		}
	}
	foldAll(t, m)
	return m
}
