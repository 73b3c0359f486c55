package graph_test

import (
	"errors"
	"fmt"
	"math"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// commandBytes is the size of a piece in a cluster.
const commandBytes = 4<<20 - 64<<10

func namesOfLength(count, length int) (names []string) {
	for i := range count {
		names = append(names, fmt.Sprintf("%0*d", length, i))
	}
	return names
}

func trueForAll(keys []string) *value.Map {
	values := make([]value.Value, len(keys))
	for i := range values {
		values[i] = value.Bool(true)
	}
	return value.NewMap(keys, values)
}

// sourceDraft builds the source of a copy, which could also have been written by many commands.
type sourceDraft struct {
	*graph.Draft
	t *testing.T
}

func (d sourceDraft) must(_ any, err error) {
	d.t.Helper()
	if err != nil {
		d.t.Fatal(err)
	}
}

func (d sourceDraft) require(entity graph.EntityKind, over string, keys []string) {
	for _, key := range keys {
		d.must(d.CreateConstraint(graph.ConstraintDefinition{Kind: graph.Exists, Entity: entity, LabelOrType: over, Properties: []string{key}}))
	}
}

// fillRecord makes an entity's record as large as it may be.
func (d sourceDraft) fillRecord(set func(key string, v value.Value) (bool, error)) {
	d.must(set("y", value.Bytes(make([]byte, graph.MaxPropertyBytes-5))))
	for size := graph.MaxPropertyBytes - 5; ; size-- {
		if _, err := set("z", value.Bytes(make([]byte, size))); err == nil {
			return
		}
	}
}

var sourcesAtTheLimits = map[string]func(sourceDraft){
	"a node with as many keys as there may be": func(d sourceDraft) {
		d.must(d.CreateNode([]string{"Seen"}, trueForAll(namesOfLength(graph.MaxNames, 64))))
		d.must(d.CreateNode([]string{"Next"}, nil))
	},
	"a node with long labels and required keys": func(d sourceDraft) {
		names := namesOfLength(600, graph.MaxNameBytes)
		d.must(d.CreateNode(names, trueForAll(names)))
		d.require(graph.NodeEntity, names[0], names[300:])
		d.must(d.CreateConstraint(graph.ConstraintDefinition{Kind: graph.Unique, LabelOrType: names[599], Properties: names[:2]}))
	},
	"a relationship with long keys, of which the last are required": func(d sourceDraft) {
		names := namesOfLength(600, graph.MaxNameBytes)
		d.must(d.CreateNode(nil, nil))
		d.must(d.CreateRelationship("R", 0, 0, trueForAll(names)))
		d.must(d.CreateRelationship("S", 0, 0, nil))
		d.require(graph.RelationshipEntity, "R", names[590:])
	},
	"a relationship whose required keys exceed a command": func(d sourceDraft) {
		names := namesOfLength(300, graph.MaxNameBytes)
		d.must(d.CreateNode(nil, nil))
		d.must(d.CreateRelationship("R", 0, 0, trueForAll(names)))
		d.require(graph.RelationshipEntity, "R", names)
	},
	"full records whose keys get longer ids": func(d sourceDraft) {
		d.must(d.CreateNode(nil, nil))
		d.must(d.CreateNode(nil, nil))
		d.must(d.CreateRelationship("R", 0, 0, nil))
		d.fillRecord(func(key string, v value.Value) (bool, error) { return d.SetNodeProperty(1, key, v) })
		d.fillRecord(func(key string, v value.Value) (bool, error) { return d.SetRelationshipProperty(0, key, v) })
		for _, key := range namesOfLength(300, 3) {
			d.must(d.SetNodeProperty(0, key, value.Bool(true)))
		}
	},
	"a node whose indexes came later": func(d sourceDraft) {
		labels := namesOfLength(graph.MaxEntityIndexBytes/graph.MaxPropertyBytes/6+2, 2)
		d.must(d.CreateNode(labels, asMap(map[string]value.Value{"text": value.String(strings.Repeat(" ", graph.MaxPropertyBytes-5))})))
		for _, label := range labels {
			d.must(d.CreateIndex(graph.IndexDefinition{Kind: graph.FulltextIndex, LabelsOrTypes: []string{label}, Properties: []string{"text"}}))
		}
	},
}

func sourceAtTheLimits(t *testing.T, name string) *graph.Graph {
	d := sourceDraft{graph.NewDraft(graph.Empty(), graph.VersionID{Term: 1, Sequence: 1}, graph.DraftLimits{MaxBytes: math.MaxInt}), t}
	sourcesAtTheLimits[name](d)
	return d.Graph()
}

// copyAll replays each piece as a leader does, and applies it as a follower does.
func copyAll(source *graph.Graph, limits graph.DraftLimits) (*graph.Graph, error) {
	c, target := graph.NewCopy(source, limits, nil), graph.Empty()
	for piece := uint64(1); ; piece++ {
		changes, err := c.Next()
		if err != nil || changes.Count == 0 {
			return target, err
		}
		draft := graph.NewDraft(target, graph.VersionID{Term: 3, Sequence: piece}, limits)
		if err := draft.ReplayCopy(changes); err != nil {
			return nil, err
		}
		applied, err := graph.Apply(graph.Input{Meta: target.Meta(), Graph: target, Changes: draft.Changes()})
		if err != nil {
			return nil, err
		}
		target = applied.Graph
	}
}

func TestCopy_TakesWhateverWasAccepted(t *testing.T) {
	for name := range sourcesAtTheLimits {
		t.Run(name, func(t *testing.T) {
			source := sourceAtTheLimits(t, name)
			target, err := copyAll(source, graph.DraftLimits{MaxBytes: commandBytes})
			if err != nil {
				t.Fatal(err)
			}
			wantCopied(t, 0, source.Meta(), target.Meta())
		})
	}
}

func TestReplayCopy_AloneMayExceedARecord(t *testing.T) {
	source := sourceAtTheLimits(t, "full records whose keys get longer ids")
	target, err := copyAll(source, graph.DraftLimits{MaxBytes: commandBytes})
	if err != nil {
		t.Fatal(err)
	}
	draft := graph.NewDraft(target, graph.VersionID{Term: 4, Sequence: 1}, graph.DraftLimits{})
	if _, err := draft.SetNodeProperty(1, "000", value.Bool(true)); !errors.As(err, new(*graph.LimitError)) {
		t.Errorf("a write to a full record of a copy: %v, want a LimitError", err)
	}
}
