package api_test

import (
	"context"
	"errors"
	"testing"

	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/graph/cypher/fn"
)

func TestLanes_RefuseAWriteWithAnotherFormOfIDs(t *testing.T) {
	r := newRig(t)
	p := r.place("shop")
	short, long := writequeue.IDForms(0).With(fn.ShortIDs), writequeue.IDForms(0).With(fn.Neo4jIDs)
	run := func(forms writequeue.IDForms) error {
		w := r.job("CREATE ()", "")
		w.IDForms = forms
		<-r.start(p, w).done
		return w.err
	}
	for forms, want := range map[writequeue.IDForms]error{short: nil, long: writequeue.ErrConflict, short | long: writequeue.ErrConflict} {
		if err := run(forms); !errors.Is(err, want) {
			t.Errorf("forms %b: got %v, want %v", forms, err, want)
		}
	}
	if err := r.writeQueues.ChangeIDForm(t.Context(), p.Tenant, func() error { return run(short) }); !errors.Is(err, writequeue.ErrConflict) {
		t.Errorf("during a change: got %v, want a conflict", err)
	}
}

func TestLanes_ChangeTheFormOfIDsAfterTheWriteInFlight(t *testing.T) {
	r := newRig(t)
	p := r.place("shop")
	_, release := r.hold(p, "CREATE ()")
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	var nodes uint64
	change := func() error {
		nodes = r.node.Machine.Registry().Usage(p.Tenant).Nodes
		return nil
	}
	err := r.writeQueues.ChangeIDForm(ended, p.Tenant, change)
	release()
	if !errors.Is(err, writequeue.ErrExpired) {
		t.Errorf("got %v, want to wait for the write", err)
	}
	if err := r.writeQueues.ChangeIDForm(t.Context(), p.Tenant, change); err != nil {
		t.Fatal(err)
	}
	if nodes != 1 {
		t.Errorf("the change saw %d nodes, want that of the write", nodes)
	}
}
