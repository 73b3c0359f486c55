package step

import (
	"errors"
	"fmt"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/api/transfer/record"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/cypher"
	"github.com/hivellm/nexus/graph/value"
)

const (
	// MaxReasons bounds the reasons in a receipt.
	MaxReasons = 100
	// paceEvery is the number of records between two checkpoints.
	paceEvery = 128
	// maxSchemaGap bounds the ids that are passed over so that an index gets its own.
	maxSchemaGap = 10_000
)

// WriteQueue is where a step is written.
type WriteQueue struct {
	Draft *graph.Draft
	// Free has the lowest ids that nobody has or has reserved, by graph.EntityKind.
	Free [2]uint64
	// Run authorizes a statement and runs it on the draft.
	Run func(text string, parameters *value.Map) (cypher.Stats, error)
	// Pace is a checkpoint; its error ends the step.
	Pace func() error
	// PartsSent counts the parts of the draft that have gone to the log. No savepoint reaches back over one.
	PartsSent func() int
	// Created, if not nil, is told of the ids that a record has taken: from the first up to, but without, the second.
	Created func(kind graph.EntityKind, from, to uint64)
}

// writer is a step that is being written.
type writer struct {
	WriteQueue
	skip    bool
	nodes   []graph.NodeID
	receipt Receipt
}

// Apply writes a step. If a record fails it, the error is an *apierror.Error whose Position.Line counts the records from 1.
func Apply(s Step, writeQueue WriteQueue) (Receipt, error) {
	d, err := newDecoder(s.Data)
	if err != nil {
		return Receipt{}, err
	}
	w := &writer{WriteQueue: writeQueue, skip: s.Skip, receipt: Receipt{FreeNode: writeQueue.Free[graph.NodeEntity]}}
	var r record.Record
	for i := 0; len(d.records) > 0; i++ {
		ends := d.next(&r)
		if d.bad || i == MaxRecords || r.Kind == record.Schema && (i > 0 || len(d.records) > 0) {
			return Receipt{}, errMalformed
		}
		if i%paceEvery == 0 {
			if err := w.Pace(); err != nil {
				return Receipt{}, err
			}
		}
		if err := w.write(&r, ends); err != nil {
			if err := w.refused(i, err); err != nil {
				return Receipt{}, err
			}
		}
	}
	return w.receipt, nil
}

// refused notes that a record was left out, or returns the error that ends the step.
func (w *writer) refused(position int, err error) error {
	code, reason := judge(err)
	switch {
	case code == "":
		return err
	case !w.skip:
		return &apierror.Error{Code: code, Detail: reason, Position: &apierror.Position{Line: position + 1}}
	case len(w.receipt.Reasons) < MaxReasons:
		w.receipt.Reasons = append(w.receipt.Reasons, fmt.Sprintf("%.300s", reason))
	}
	w.receipt.Skipped = append(w.receipt.Skipped, position)
	return nil
}

// judge returns code and reason of an error that is a record's own fault; no code for any other.
func judge(err error) (apierror.Code, string) {
	var statement *cypher.Error
	switch {
	case errors.As(err, &statement):
		return apierror.CodeOf(err), statement.Message
	case errors.As(err, new(*graph.UniqueViolation)), errors.As(err, new(*graph.MissingPropertyError)):
		return apierror.ConstraintViolation, err.Error()
	case errors.As(err, new(*graph.NotFoundError)):
		return apierror.BadRequest, "a node of the relationship was skipped, or has been deleted"
	case errors.As(err, new(*graph.PropertyTypeError)):
		return apierror.BadRequest, err.Error()
	}
	return "", ""
}

func (w *writer) write(r *record.Record, ends [2]End) error {
	var properties *value.Map
	if len(r.Keys) > 0 || r.Kind > record.Relationship {
		properties = value.SortedMap(r.Keys, r.Values)
	}
	switch r.Kind {
	case record.Node:
		w.nodes = append(w.nodes, graph.NodeID(w.take(graph.NodeEntity, r.ID)))
		id, err := w.Draft.CreateNode(r.Names, properties)
		return w.created(err, &w.receipt.Nodes, func() error { return w.Draft.DeleteNode(id) })
	case record.Relationship:
		w.take(graph.RelationshipEntity, r.ID)
		id, err := w.Draft.CreateRelationship(r.Names[0], w.node(ends[0]), w.node(ends[1]), properties)
		return w.created(err, &w.receipt.Relationships, func() error { return w.Draft.DeleteRelationship(id) })
	}
	return w.statement(r, properties)
}

// take chooses the id of the next entity.
func (w *writer) take(kind graph.EntityKind, own record.ID) uint64 {
	id := own.Or(w.Free[kind])
	w.Draft.UseIDs(id, id)
	w.Free[kind] = id + 1
	w.took(kind, id, id+1)
	return id
}

func (w *writer) took(kind graph.EntityKind, from, to uint64) {
	if w.Created != nil && from < to {
		w.Created(kind, from, to)
	}
}

// created counts an entity, or takes it back if it lacks what a constraint requires.
func (w *writer) created(err error, count *uint64, remove func() error) error {
	if err != nil {
		return err
	}
	if lacking := w.Draft.Check(); lacking != nil {
		if err := remove(); err != nil {
			return err
		}
		return lacking
	}
	*count++
	return nil
}

func (w *writer) node(end End) graph.NodeID {
	switch n := uint64(end >> 1); {
	case end&1 == 0 && end < Missing:
		return graph.NodeID(n)
	case n < uint64(len(w.nodes)):
		return w.nodes[n]
	}
	return graph.NodeID(Missing >> 1)
}

// statement runs a statement. One that fails is taken back, if the step is to go on and that is still possible.
func (w *writer) statement(r *record.Record, parameters *value.Map) error {
	before := w.Draft.Savepoint()
	sent := w.PartsSent()
	node, relationship, err := w.chooseIDs(r)
	if err != nil {
		return err
	}
	stats, err := w.Run(r.Names[0], parameters)
	if err == nil && r.Kind != record.Schema && stats.IndexesAdded+stats.IndexesRemoved+stats.ConstraintsAdded+stats.ConstraintsRemoved > 0 {
		return apierror.New(apierror.BadRequest, "In a script only CREATE and DROP can change indexes and constraints")
	}
	if err != nil {
		if code, _ := judge(err); code == "" || w.PartsSent() != sent {
			w.skip = false
		} else {
			w.Draft.RollbackTo(before)
		}
		return err
	}
	meta := w.Draft.Graph().Meta()
	w.took(graph.NodeEntity, node, meta.NextNode)
	w.took(graph.RelationshipEntity, relationship, meta.NextRelationship)
	w.receipt.Statements++
	w.receipt.Nodes += stats.NodesCreated
	w.receipt.Relationships += stats.RelationshipsCreated
	return nil
}

// chooseIDs lets what a statement creates have the ids that it had, and returns the first ones.
func (w *writer) chooseIDs(r *record.Record) (node, relationship uint64, err error) {
	meta := w.Draft.Graph().Meta()
	node = max(w.Free[graph.NodeEntity], meta.NextNode)
	relationship = max(w.Free[graph.RelationshipEntity], meta.NextRelationship)
	switch {
	case r.Kind == record.Schema:
		return node, relationship, w.useUpSchemaIDs(r.ID.Or(meta.NextSchema) - meta.NextSchema)
	case r.Creates == record.Node:
		node = r.ID.Or(node)
	default:
		relationship = r.ID.Or(relationship)
	}
	w.Draft.UseIDs(node, relationship)
	return node, relationship, nil
}

// useUpSchemaIDs creates and drops indexes: the log gives their ids in order. They are on relationships, because a later
// label would take the place of a freed one, and so come first in labels().
func (w *writer) useUpSchemaIDs(n uint64) error {
	const name = "unused import id"
	unused := graph.IndexDefinition{Name: name, Entity: graph.RelationshipEntity, LabelsOrTypes: []string{name}, Properties: []string{name}}
	for ; n > 0 && n <= maxSchemaGap; n-- {
		if _, err := w.Draft.CreateIndex(unused); err != nil {
			return err
		}
		if err := w.Draft.DropIndex(name); err != nil {
			return err
		}
	}
	return nil
}
