package model

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
)

// Entity is a node or a relationship in a Mirror. Ends is empty for a node, and Names has the type of a relationship.
type Entity struct {
	Names      []string
	Ends       [2]string
	Properties map[string]any
}

// Mirror is a consumer's copy of a database, by element ids. It accepts only events that follow from what it has.
type Mirror struct {
	Entities map[string]Entity
	// Cursor is that of the last event, or of the load.
	Cursor  string
	txID    int64
	nextSeq int64
}

// DumpWithCursor is the query whose rows are the cursor of one version, and its entities.
const DumpWithCursor = `CALL db.cdc.current() YIELD id RETURN id, null AS entity
UNION ALL MATCH (n) RETURN elementId(n) AS id, {Names: labels(n), Properties: properties(n)} AS entity
UNION ALL MATCH (a)-[r]->(b) RETURN elementId(r) AS id, {Names: [type(r)], Ends: [elementId(a), elementId(b)], Properties: properties(r)} AS entity`

// LoadMirror returns the mirror that has the rows of DumpWithCursor.
func LoadMirror(rows [][2]json.RawMessage) (*Mirror, error) {
	m := &Mirror{Entities: map[string]Entity{}}
	for _, row := range rows {
		var id string
		var e *Entity
		if json.Unmarshal(row[0], &id) != nil || json.Unmarshal(row[1], &e) != nil {
			return nil, fmt.Errorf("the row %s is of no dump", row)
		}
		if e == nil {
			m.Cursor = id
		} else {
			slices.Sort(e.Names)
			m.Entities[id] = *e
		}
	}
	return m, nil
}

// Change is an event as POST /changes returns it.
type Change struct {
	ID        string
	TxID, Seq int64
	Metadata  struct{ CaptureMode string }
	Event     struct {
		ElementID, Operation, Type string
		Start, End                 struct{ ElementID string }
		State                      struct{ Before, After *EntityState }
	}
}

// EntityState is one side of a Change.
type EntityState struct {
	Labels     []string
	Properties map[string]any
}

// Apply applies the next event. It fails for one that is repeated or out of order, and for most that follow a lost one.
func (m *Mirror) Apply(c *Change) error {
	if c.TxID < m.txID || c.TxID == m.txID && c.Seq != m.nextSeq || c.TxID > m.txID && c.Seq != 0 {
		return fmt.Errorf("event %d.%d follows %d.%d", c.TxID, c.Seq, m.txID, m.nextSeq-1)
	}
	m.Cursor, m.txID, m.nextSeq = c.ID, c.TxID, c.Seq+1
	event, id := &c.Event, c.Event.ElementID
	e, exists := m.Entities[id]
	if exists == (event.Operation == "c") {
		return fmt.Errorf("%s gets the operation %s, and exists: %t", id, event.Operation, exists)
	}
	if !exists {
		e = Entity{Names: []string{}, Properties: map[string]any{}}
	}
	if !exists && event.Type != "" {
		e.Names, e.Ends = []string{event.Type}, [2]string{event.Start.ElementID, event.End.ElementID}
	}
	if event.Type != "" && (m.Entities[e.Ends[0]].Properties == nil || m.Entities[e.Ends[1]].Properties == nil) {
		return fmt.Errorf("%s lacks one of its nodes", id)
	}
	if before := event.State.Before; before != nil {
		if err := e.remove(before, c.Metadata.CaptureMode == "FULL" || event.Operation == "d"); err != nil {
			return fmt.Errorf("%s %w", id, err)
		}
	}
	if delete(m.Entities, id); event.State.After != nil {
		e.Names = append(e.Names, event.State.After.Labels...)
		slices.Sort(e.Names)
		maps.Copy(e.Properties, event.State.After.Properties)
		m.Entities[id] = e
	}
	return nil
}

// remove takes a state from an entity, which must have it. If the state is whole, nothing else may be left.
func (e *Entity) remove(state *EntityState, whole bool) error {
	for key, v := range state.Properties {
		if !reflect.DeepEqual(e.Properties[key], v) {
			return fmt.Errorf("has %.40v as %s, and the event %.40v", e.Properties[key], key, v)
		}
		delete(e.Properties, key)
	}
	had := len(e.Names)
	e.Names = slices.DeleteFunc(e.Names, func(name string) bool { return slices.Contains(state.Labels, name) })
	if had-len(e.Names) != len(state.Labels) || whole && len(e.Properties) > 0 {
		return fmt.Errorf("has other labels or more properties than the event: %v", slices.Collect(maps.Keys(e.Properties)))
	}
	return nil
}

// Difference names an entity in which two mirrors differ, or returns "".
func (m *Mirror) Difference(other *Mirror) string {
	for _, id := range slices.Sorted(maps.Keys(other.Entities)) {
		if !reflect.DeepEqual(m.Entities[id], other.Entities[id]) {
			return fmt.Sprintf("%s is %.60v instead of %.60v", id, m.Entities[id], other.Entities[id])
		}
	}
	if len(m.Entities) != len(other.Entities) {
		return fmt.Sprintf("it has %d entities instead of %d", len(m.Entities), len(other.Entities))
	}
	return ""
}
