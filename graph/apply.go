package graph

import (
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// Input is the input of Apply.
type Input struct {
	Reader  Reader // the stored records; required if Graph is nil
	Meta    Meta   // the content of the database's meta record
	Graph   *Graph // the version with Meta's stamp; nil if the database is not in memory
	Built   *Graph // the version that a write queue has already built from these changes, or nil
	Changes Changes
	// Cold is that of the database's last Output, or nil. It saves reading the names and the schema again.
	Cold *ColdSchema
	// Unfinished says that later changes continue the statement. Constraints that are checked at the end of a statement
	// were then checked by its draft.
	Unfinished bool
	// Pause is called regularly during long work on vector and full-text indexes, unless it is nil. Its error is not Apply's: it only
	// leaves those indexes behind, for a Build.
	Pause func() error
}

// Output is the result of Apply. Nothing is written before WriteTo, so an Output can simply be dropped.
type Output struct {
	Meta  Meta
	Graph *Graph      // nil if the database is not in memory
	Cold  *ColdSchema // nil if it is

	base  *Graph // the version that was changed, if it is in memory
	made  entities
	names []nameID // that were added or freed
	log   touchedLog
}

// Apply applies changes to the version for which they were made. With Graph it creates the next version; without, it
// works on the records of Reader and returns the same Meta. The result depends only on the input. Constraints are
// checked if the version is in memory; otherwise the draft has checked them on the same base.
func Apply(in Input) (*Output, error) {
	if in.Changes.Base != in.Meta.Stamp {
		return nil, fmt.Errorf("apply changes for version %v to version %v: %w", in.Changes.Base, in.Meta.Stamp, ErrBase)
	}
	if in.Graph != nil && in.Graph.meta.Stamp != in.Meta.Stamp {
		return nil, fmt.Errorf("version %v is in memory, but %v is stored: %w", in.Graph.meta.Stamp, in.Meta.Stamp, ErrBase)
	}
	if in.Graph != nil && in.Built != nil && in.Built.meta.Stamp == in.Changes.Stamp {
		return applyBuilt(in)
	}
	of, err := in.entities()
	if err != nil {
		return nil, err
	}
	m := idleMutations.Get().(*mutation).begin(of)
	defer func() {
		m.end()
		idleMutations.Put(m)
	}()
	out := &Output{base: in.Graph, made: of}
	before := of.g.names
	m.log = &out.log
	m.search.base = in.Graph
	m.search.pacer.Pause = in.Pause
	m.g.meta.Stamp = in.Changes.Stamp
	m.g.namesUsed = false
	if err := m.applyAll(in.Changes); err != nil {
		return nil, err
	}
	if !in.Unfinished {
		if err := m.checkRequirements(); err != nil {
			return nil, err
		}
	}
	if err := m.settle(); err != nil {
		return nil, err
	}
	out.findNames(&before, in.Changes.Strings)
	out.Meta = m.g.meta
	if m.cold == nil {
		out.Graph = m.g
	} else {
		out.Cold = (*ColdSchema)(m.g)
	}
	return out, nil
}

// idleMutations are for Apply, whose mutations end with the call. Most make one small change, and are larger than it.
var idleMutations = sync.Pool{New: func() any { return newIdleMutation() }}

// entities returns a private successor of the version in memory, or of the stored records.
func (in *Input) entities() (entities, error) {
	if in.Graph == nil {
		g, cold, err := loadCold(in.Reader, in.Meta, in.Cold)
		return entities{g, cold}, err
	}
	g := *in.Graph
	g.token++
	return entities{g: &g}, nil
}

// applyAll applies all operations of changes.
func (m *mutation) applyAll(c Changes) error {
	r, err := readOps(c)
	if err != nil {
		return err
	}
	defer r.close()
	table := stringTable{strings: c.Strings}
	for n := 0; ; n++ {
		o, err := r.next()
		if err != nil {
			return err
		}
		if o == nil {
			if n != c.Count {
				return malformed("%d operations instead of %d", n, c.Count)
			}
			return nil
		}
		if err := m.replay.before(m.g, o); err != nil {
			return err
		}
		if _, err := m.apply(&table, o); err != nil {
			return fmt.Errorf("operation %d: %w", n, err)
		}
	}
}

// applyBuilt uses the version that was already built from these changes, and only determines what they touched.
func applyBuilt(in Input) (*Output, error) {
	r, err := readOps(in.Changes)
	if err != nil {
		return nil, err
	}
	defer r.close()
	out := &Output{Meta: in.Built.meta, Graph: in.Built, base: in.Graph, made: entities{g: in.Built}}
	out.findNames(&in.Graph.names, in.Changes.Strings)
	created := func(now, before uint64) []uint64 { return make([]uint64, 0, now-min(now, before)) }
	out.log.nodes, out.log.relationships = created(out.Meta.Nodes, in.Meta.Nodes), created(out.Meta.Relationships, in.Meta.Relationships)
	for {
		o, err := r.next()
		if err != nil {
			return nil, err
		}
		if o == nil {
			break
		}
		switch o.code {
		case opCreateNode, opSetNodeProperty, opSetNodeProperties, opAddLabels, opRemoveLabels, opDeleteNode:
			out.log.nodes = append(out.log.nodes, o.id)
		case opCreateRelationship, opSetRelationshipProperty, opSetRelationshipProperties, opDeleteRelationship:
			out.log.relationships = append(out.log.relationships, o.id)
		case opSetState:
			out.log.state = append(out.log.state, in.Changes.Strings[o.properties[0].key])
		case opSetCapture, opAppendEvent:
			in.Meta.Capture.apply(o, &out.log)
		case opFreeName, opRaiseIDs, opSetExpiry:
		default:
			if out.log.schema == nil {
				out.log.schema = schemaDifference(in.Graph, in.Built)
			}
		}
	}
	return out, nil
}

// WriteTo writes the changed records, names and the meta record. It may be called once.
func (o *Output) WriteTo(w Writer) error { return o.write(&recordWriter{Writer: w}) }

func (o *Output) write(w *recordWriter) error {
	o.writeNames(w)
	o.writeState(w)
	o.writeEvents(w)
	for _, id := range unique(o.log.schema) {
		w.put(recordkey.Schema, id, o.made.g.Schema().schemaRecord(id))
	}
	for _, id := range unique(o.log.nodes) {
		record, err := o.made.node(NodeID(id))
		if err != nil {
			return err
		}
		w.putEntity(NodeEntity, id, record, nodeProperties(record))
	}
	scratch := make([]byte, 0, 96)
	for _, id := range unique(o.log.relationships) {
		r, properties, found, err := o.made.relationship(RelationshipID(id))
		if err != nil {
			return err
		}
		scratch = scratch[:0]
		if found {
			scratch = appendRelationshipRecord(scratch, r, properties)
		}
		w.putEntity(RelationshipEntity, id, scratch, properties)
	}
	w.Set(recordkey.Meta, nil, appendMeta(scratch[:0], o.Meta))
	return nil
}

// findNames notes the ids whose names have changed. All such names are among the strings of the changes.
func (o *Output) findNames(before *[nameKinds]names, strings []string) {
	for kind := range nameKinds {
		old, now := &before[kind], &o.made.g.names[kind]
		for i := 0; old.byID != now.byID && i < len(strings); i++ {
			was, known := old.id(strings[i])
			is, stays := now.id(strings[i])
			if known && !now.has(was) {
				o.names = append(o.names, nameID{kind, was})
			}
			if stays && (!known || was != is) {
				o.names = append(o.names, nameID{kind, is})
			}
		}
	}
}

func (o *Output) writeNames(w Writer) {
	for _, name := range o.names {
		if n := &o.made.g.names[name.kind]; n.has(name.id) {
			w.Set(recordkey.Name, nameSuffix(name.kind, name.id), appendNameRecord(nil, n.name(name.id)))
		} else {
			w.Delete(recordkey.Name, nameSuffix(name.kind, name.id))
		}
	}
}

// nameSuffix returns the key suffix of a name: its kind, then its id.
func nameSuffix(kind nameKind, id uint32) []byte {
	return binary.BigEndian.AppendUint32([]byte{byte(kind)}, id)
}
