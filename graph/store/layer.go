package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/cockroachdb/pebble/v2"

	"github.com/hivellm/nexus/tenancy"
)

// A write in several parts takes effect only with its last part. Until then, records of new nodes and relationships are
// written to their own keys, above every id that readers know. Changes to other records go into a layer: records with
// keys of their own within the database's prefix. A View tells what a reader sees of it. Once the write has taken
// effect, so has its layer, which is then merged step by step into the records below.

// layered is the kind of the records in layers. Their suffix is the layer's number, then the kind and suffix of the
// record.
const layered Kind = 'l'

const layerHeader = 4 + 1

// The first byte of a value in a layer.
const (
	layerGone byte = iota
	layerThere
)

// View selects which layers of a database are visible. The zero value, like nil, shows none.
type View struct {
	// Layers hide the records below them. The last one hides all others.
	Layers []uint32
	// Until hides nodes and relationships from these ids on, because they have not taken effect; nil hides none.
	Until *FirstIDs
}

// FirstIDs are the first ids of the nodes and relationships of a write that has not taken effect.
type FirstIDs struct{ Nodes, Relationships uint64 }

func (f *FirstIDs) of(kind Kind) (id uint64, bounded bool) {
	switch {
	case f == nil:
		return 0, false
	case kind == Node, kind == NodeValue:
		return f.Nodes, true
	case kind == Relationship, kind == RelationshipValue:
		return f.Relationships, true
	}
	return 0, false
}

// Seen returns the space as seen through a view. The view must not be changed afterwards.
func (sp Space) Seen(v *View) Space {
	sp.view = v
	return sp
}

// Seen returns the space as seen through a view. Writes through it are visible above all layers.
func (s BatchSpace) Seen(v *View) BatchSpace {
	s.Space = s.Space.Seen(v)
	return s
}

// dropFromLayers removes a record from the layers above, after it was written to its own key.
func (s BatchSpace) dropFromLayers(kind Kind, suffix []byte) {
	if s.view == nil {
		return
	}
	for _, layer := range s.view.Layers {
		s.batch.delete(s.key(layered, layerSuffix(layer, kind, suffix)))
	}
}

func layerSuffix(layer uint32, kind Kind, suffix []byte) []byte {
	s := binary.BigEndian.AppendUint32(make([]byte, 0, layerHeader+len(suffix)), layer)
	return append(append(s, byte(kind)), suffix...)
}

// readView is Read through a view.
func (sp Space) readView(kind Kind, suffix []byte) ([]byte, bool, error) {
	for i := len(sp.view.Layers) - 1; i >= 0; i-- {
		value, found, err := read(sp.from, sp.key(layered, layerSuffix(sp.view.Layers[i], kind, suffix)))
		if err != nil {
			return nil, false, err
		}
		if found {
			return openLayered(value)
		}
	}
	return read(sp.from, sp.key(kind, suffix))
}

// openLayered decodes a value in a layer. there is false if the record was deleted.
func openLayered(value []byte) (record []byte, there bool, err error) {
	if len(value) == 0 || value[0] > layerThere {
		return nil, false, fmt.Errorf("%w: a record in a layer has an unknown first byte", ErrCorrupt)
	}
	return value[1:], value[0] == layerThere, nil
}

// scanView is Scan through a view. It merges the sorted records with those of the layers.
func (sp Space) scanView(kind Kind, from []byte, fn func(suffix, value []byte) error) error {
	sources := make([]*pebble.Iterator, 0, 1+len(sp.view.Layers))
	defer func() {
		for _, it := range sources {
			_ = it.Close() // errors were already checked
		}
	}()
	prefixes := [][]byte{sp.key(kind, nil)}
	for _, layer := range sp.view.Layers {
		prefixes = append(prefixes, sp.key(layered, layerSuffix(layer, kind, nil)))
	}
	for _, prefix := range prefixes {
		end := after(prefix)
		if first, bounded := sp.view.Until.of(kind); bounded {
			end = appendID(bytes.Clone(prefix), first)
		}
		it, err := sp.from.(reader).NewIter(&pebble.IterOptions{LowerBound: append(bytes.Clone(prefix), from...), UpperBound: end})
		if err != nil {
			return failure("scan", err)
		}
		sources = append(sources, it)
		it.First()
	}
	for {
		top := -1 // the last source with the smallest suffix, which hides the others
		var least []byte
		for i, it := range sources {
			if !it.Valid() {
				if err := it.Error(); err != nil {
					return failure("scan", err)
				}
				continue
			}
			suffix := it.Key()[len(prefixes[i]):]
			if order := bytes.Compare(suffix, least); top < 0 || order <= 0 {
				top, least = i, suffix
			}
		}
		if top < 0 {
			return nil
		}
		if err := passLayered(sources[top], top > 0, least, fn); err != nil {
			return err
		}
		least = bytes.Clone(least)
		for i, it := range sources {
			if it.Valid() && bytes.Equal(it.Key()[len(prefixes[i]):], least) {
				it.Next()
			}
		}
	}
}

func passLayered(it *pebble.Iterator, inLayer bool, suffix []byte, fn func(suffix, value []byte) error) error {
	value, err := it.ValueAndErr()
	if err != nil {
		return failure("scan", err)
	}
	there := true
	if inLayer {
		if value, there, err = openLayered(value); err != nil {
			return err
		}
	}
	if !there {
		return nil
	}
	return fn(suffix, value)
}

// LayerWriter writes changes that have not taken effect yet.
type LayerWriter struct {
	space BatchSpace
	layer uint32
	from  FirstIDs
}

// Layer returns a writer for a layer of the database. Nodes and relationships from these ids on are written to their
// own keys.
func (s BatchSpace) Layer(layer uint32, from FirstIDs) LayerWriter {
	return LayerWriter{s, layer, from}
}

// inPlace reports whether a record can be written to its own key, because no reader sees it there. Events are only appended, and
// Drop leaves them to the caller.
func (w LayerWriter) inPlace(kind Kind, suffix []byte) bool {
	first, bounded := w.from.of(kind)
	return kind == Event || bounded && binary.BigEndian.Uint64(suffix) >= first
}

// Set writes a record. Key and value are copied.
func (w LayerWriter) Set(kind Kind, suffix, value []byte) {
	if w.inPlace(kind, suffix) {
		w.space.batch.set(w.space.key(kind, suffix), value)
		return
	}
	marked := append(append(make([]byte, 0, 1+len(value)), layerThere), value...)
	w.space.batch.set(w.space.key(layered, layerSuffix(w.layer, kind, suffix)), marked)
}

// Delete removes a record.
func (w LayerWriter) Delete(kind Kind, suffix []byte) {
	if w.inPlace(kind, suffix) {
		w.space.batch.delete(w.space.key(kind, suffix))
		return
	}
	w.space.batch.set(w.space.key(layered, layerSuffix(w.layer, kind, suffix)), []byte{layerGone})
}

// Drop removes the layer, and the records that its write made in place, with a few range deletions.
func (w LayerWriter) Drop() {
	s := w.space
	s.batch.deleteRange(s.key(layered, binary.BigEndian.AppendUint32(nil, w.layer)))
	for _, kind := range entityKinds {
		first, _ := w.from.of(kind)
		s.batch.deleteBetween(s.key(kind, appendID(nil, first)), after(s.key(kind, nil)))
	}
}

// errFolded ends the scan of one step.
var errFolded = errors.New("the step is complete")

// Fold moves roughly sizeBytes of a database's lowest layer into the records below it. It returns true if the layer is
// then empty, after calling empty, which may update the record of the layers. Readers see no difference, and the
// store's position stays the same. No batch may be committed meanwhile.
func (s *Store) Fold(t tenancy.ID, db tenancy.DatabaseID, layer uint32, sizeBytes int, empty func(BatchSystem)) (done bool, err error) {
	b := s.NewBatch()
	space := b.Space(t, db)
	done, err = space.fold(binary.BigEndian.AppendUint32(nil, layer), sizeBytes)
	if err != nil {
		return false, errors.Join(err, b.Discard())
	}
	if done {
		empty(b.System())
	}
	return done, b.commitInPlace()
}

func (s BatchSpace) fold(layer []byte, sizeBytes int) (done bool, err error) {
	done = true
	var last []byte
	err = s.Scan(layered, layer, func(suffix, value []byte) error {
		if !bytes.HasPrefix(suffix, layer) {
			return errFolded
		}
		if sizeBytes <= 0 {
			done = false
			return errFolded
		}
		sizeBytes -= len(suffix) + len(value)
		last = append(last[:0], suffix...)
		return s.mergeRecord(suffix, value)
	})
	if err != nil && !errors.Is(err, errFolded) {
		return false, err
	}
	if last != nil {
		s.batch.deleteBetween(s.key(layered, layer), append(s.key(layered, last), 0))
	}
	return done, nil
}

// mergeRecord moves a record from a layer to its own key.
func (s BatchSpace) mergeRecord(suffix, value []byte) error {
	if len(suffix) < layerHeader {
		return fmt.Errorf("%w: a key in a layer has %d bytes", ErrCorrupt, len(suffix))
	}
	record, there, err := openLayered(value)
	key := s.key(Kind(suffix[layerHeader-1]), suffix[layerHeader:])
	if there {
		s.batch.set(key, record)
	} else {
		s.batch.delete(key)
	}
	return err
}
