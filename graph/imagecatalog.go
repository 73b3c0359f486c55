package graph

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"slices"

	"github.com/hivellm/nexus/graph/internal/recordkey"
)

// An image begins with its version's meta, names, schema and state, as the store had them then. Later writes change those in the
// store, and the image must still be readable.

// catalogRecord is a record that is neither a node nor a relationship.
type catalogRecord struct {
	kind          recordkey.Kind
	suffix, value []byte
}

// imageCatalog is a Reader of such records, which are sorted within each kind.
type imageCatalog []catalogRecord

// catalogOf returns the records of a version, the meta record first.
func catalogOf(g *Graph) imageCatalog {
	c := imageCatalog{{recordkey.Meta, nil, appendMeta(nil, g.meta)}}
	for kind := range nameKinds {
		for id := range g.names[kind].ids {
			c = append(c, catalogRecord{recordkey.Name, nameSuffix(kind, uint32(id)), appendNameRecord(nil, g.names[kind].name(uint32(id)))})
		}
	}
	var ids []uint64
	for _, x := range g.schema.indexes {
		ids = append(ids, x.definition.ID)
	}
	for _, constraint := range g.schema.defined().constraints.items {
		ids = append(ids, constraint.ID)
	}
	for _, id := range unique(ids) {
		c = append(c, catalogRecord{recordkey.Schema, recordkey.AppendID(nil, id), g.Schema().schemaRecord(id)})
	}
	for name, text := range g.state.All() {
		c = append(c, catalogRecord{recordkey.State, []byte(name), append([]byte{recordFormat}, text...)})
	}
	return c
}

// Read implements Reader.
func (c imageCatalog) Read(kind recordkey.Kind, suffix []byte) ([]byte, bool, error) {
	for _, r := range c {
		if r.kind == kind && bytes.Equal(r.suffix, suffix) {
			return bytes.Clone(r.value), true, nil
		}
	}
	return nil, false, nil
}

// Scan implements Reader.
func (c imageCatalog) Scan(kind recordkey.Kind, from []byte, fn func(suffix, value []byte) error) error {
	for _, r := range c {
		if r.kind != kind || bytes.Compare(r.suffix, from) < 0 {
			continue
		}
		if err := fn(r.suffix, r.value); err != nil {
			return err
		}
	}
	return nil
}

func (c imageCatalog) equal(other imageCatalog) bool {
	return slices.EqualFunc(c, other, func(a, b catalogRecord) bool {
		return a.kind == b.kind && bytes.Equal(a.suffix, b.suffix) && bytes.Equal(a.value, b.value)
	})
}

func (w *imageWriter) catalog(c imageCatalog) {
	w.Number(imageFormat)
	w.Number(uint64(len(c)))
	for _, r := range c {
		w.Number(uint64(r.kind))
		w.Sized(r.suffix)
		w.Sized(r.value)
	}
}

// catalog reads up to limit records from the beginning of an image.
func (in *imageReader) catalog(limit int) (c imageCatalog) {
	if in.Number() != imageFormat {
		in.fail(errors.New("it is of another format"))
	}
	for left := min(in.Size(), limit); left > 0 && in.err == nil; left-- {
		c = append(c, catalogRecord{recordkey.Kind(in.Number()), in.Fill(make([]byte, in.Size())), in.Fill(make([]byte, in.Size()))})
	}
	return c
}

// ImageMeta returns the Meta of an image's version.
func ImageMeta(image io.Reader) (Meta, error) {
	in := &imageReader{from: bufio.NewReader(image)}
	c := in.catalog(1)
	if in.err != nil {
		return Meta{}, in.err
	}
	return LoadMeta(c)
}
