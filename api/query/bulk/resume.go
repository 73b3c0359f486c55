package bulk

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/leader"
	"github.com/hivellm/nexus/api/query/statement"
	"github.com/hivellm/nexus/api/transfer/step"
	"github.com/hivellm/nexus/api/txn/writequeue"
	"github.com/hivellm/nexus/fsm/command"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/tenancy"
)

// stepRecord is what the idempotency record of a step holds. A record in old data has no footprint.
type stepRecord struct {
	step.Receipt
	Footprint *footprint `json:"footprint,omitempty"`
}

func stepRecordOf(notifications []cypher.Notification) (s stepRecord, err error) {
	if len(notifications) != 1 || json.Unmarshal([]byte(notifications[0].Description), &s) != nil {
		return s, errors.Join(leader.ErrUnknownOutcome, errors.New("the import step returned no receipt"))
	}
	return s, nil
}

// checkResumable refuses an import if the database lacks something that its recorded steps have left there. It is called when the
// first step has been replayed, so before a new one is written.
func (x *Transfers) checkResumable(ctx context.Context, t Transfer, r *statement.Run) error {
	if _, _, err := x.findDatabase(ctx, t, tenancy.PermissionDataImport); err != nil { // catches up with the leader
		return err
	}
	place := r.Place()
	keys := x.writtenSteps(place.Tenant, t.IdempotencyKey) // before the version is pinned, which therefore has them all
	if len(keys) == 0 {
		return nil
	}
	pinned, err := x.machine.Pin(ctx, place.Tenant, place.Database)
	if err != nil {
		return err
	}
	defer pinned.Release()
	defer r.Running.Over()
	found := inventory{counter: counter{graph: pinned.Graph, pace: func() error { return r.Running.Pace(0, 0) }}}
	for _, key := range keys {
		result, _, err := writequeue.Replay(x.machine, place, key)
		if err != nil {
			return err
		}
		written, err := stepRecordOf(result.Summary.Notifications)
		if err != nil {
			return err
		}
		if err := found.pace(); err != nil {
			return err
		}
		found.add(written)
	}
	loss := found.loss()
	if loss == "" || found.err != nil {
		return found.err
	}
	return &apierror.Error{
		Code: apierror.BadRequest, Detail: "The import cannot be resumed: " + loss,
		Hint: "remove what is left of it unless it merges, and start over: with --restart, or over HTTP under a new Idempotency-Key",
	}
}

// writtenSteps returns the keys of the steps that an import has written. A tenant's records, and so these, are bounded.
func (x *Transfers) writtenSteps(tenant tenancy.ID, name string) (keys []*command.IdempotencyKey) {
	for {
		key := &command.IdempotencyKey{Key: name, Part: uint32(len(keys))}
		record, _ := x.machine.PartRecord(tenant, key)
		if record == nil || record.Err != nil || len(record.Refusal) > 0 {
			return keys
		}
		key.Hash = record.Hash
		keys = append(keys, key)
	}
}

// inventory compares the footprints of an import's steps, in their order, with a version.
type inventory struct {
	counter
	kinds  [2]entityInventory // by graph.EntityKind
	schema []string
	// lostLabel is one that nodes lack although no later step may have removed it.
	lostLabel string
}

type entityInventory struct {
	// missing counts the entities that are gone although no later step has deleted any.
	missing uint64
	// whole must be intact where ids do not decide: after a step that may have deleted what is missing, or whose ids are scattered.
	whole census
	// unlisted counts what steps without a footprint have created.
	unlisted uint64
}

func (v *inventory) add(s stepRecord) {
	v.checkLabels(s.Footprint)
	if s.Footprint == nil {
		v.kinds[graph.NodeEntity].unlisted += s.Nodes
		v.kinds[graph.RelationshipEntity].unlisted += s.Relationships
		return
	}
	for kind, e := range s.Footprint.Entities {
		k := &v.kinds[kind]
		if e.Scattered || e.Deletes && (k.missing > 0 || k.whole.Total > 0) {
			k.whole = e.census
		}
		if e.Deletes {
			k.missing = 0
		}
		k.missing += e.Count - min(e.Count, v.within(graph.EntityKind(kind), e.Spans))
	}
	v.schema = append(v.schema, s.Footprint.Added...)
	if s.Footprint.Dropped != nil {
		v.schema = without(v.schema, s.Footprint.Dropped)
	}
}

func (v *inventory) checkLabels(f *footprint) {
	if f == nil || f.Relabels || f.Entities[graph.NodeEntity].Deletes {
		v.lostLabel = ""
	}
	if f == nil {
		return
	}
	found := v.labelled(f.Entities[graph.NodeEntity].Spans)
	for label, count := range f.Labels {
		if found[label] < count {
			v.lostLabel = max(v.lostLabel, label)
		}
	}
}

// loss says what is gone; "" if nothing is.
func (v *inventory) loss() string {
	for i, name := range [...]string{graph.NodeEntity: "nodes", graph.RelationshipEntity: "relationships"} {
		kind := graph.EntityKind(i)
		k := v.kinds[i]
		switch {
		case k.missing == 0 && k.unlisted <= censusOf(v.graph, kind).Total && (k.whole.Total == 0 || v.keeps(kind, k.whole)):
		case v.graph.Meta().Nodes == 0:
			return "the database was emptied after its earlier steps"
		case k.missing > 0:
			return fmt.Sprintf("the database lacks %d of the %s that its earlier steps wrote", k.missing, name)
		default:
			return name + " have been deleted that its earlier steps may have written"
		}
	}
	if v.lostLabel != "" {
		return fmt.Sprintf("nodes that its earlier steps wrote have lost the label %q", v.lostLabel)
	}
	if dropped := without(v.schema, schemaNames(v.graph)); len(dropped) > 0 {
		return fmt.Sprintf("the index or constraint %q, which it created, has been dropped", dropped[0])
	}
	return ""
}
