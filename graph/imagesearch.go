package graph

import (
	"github.com/hivellm/nexus/graph/internal/btree"
)

// writeImage implements searched.
func (v *vectors) writeImage(w *imageWriter, in searchedIn) {
	for i := range v.parts {
		p := &v.parts[i]
		w.Number(uint64(p.dimensions()))
		w.Number(uint64(len(p.few)))
		for _, id := range p.few {
			w.Number(id)
		}
		p.index.WriteImage(w, func(id uint64, dst []float32) []float32 {
			v.read(&dst, in.property(id))
			return dst
		})
	}
	w.Number(0)
}

// readImage implements searched.
func (v *vectors) readImage(in *imageReader) {
	for dimensions := in.Size(); dimensions > 0; dimensions = in.Size() {
		p := v.part(dimensions)
		for range in.Size() {
			p.few = append(p.few, in.Number())
		}
		p.index.ReadImage(in, in.g.token)
	}
}

// writeImage implements searched.
func (t *texts) writeImage(w *imageWriter, _ searchedIn) {
	if t.unknown == nil {
		t.index.WriteImage(w)
	}
}

// readImage implements searched.
func (t *texts) readImage(in *imageReader) {
	if t.unknown == nil {
		t.index.ReadImage(in, in.g.token)
	}
}

// writeImage implements searched.
func (t *terms) writeImage(w *imageWriter, _ searchedIn) {
	keys := btree.From(&t.keys, "")
	for key, _, ok := btree.Next(&keys); ok; key, _, ok = btree.Next(&keys) {
		w.Sized([]byte(key))
	}
	w.Number(0)
}

// readImage implements searched.
func (t *terms) readImage(in *imageReader) {
	keys := btree.Builder[string, struct{}]{Token: in.g.token}
	for n := in.Size(); n > 0; n = in.Size() {
		key := string(in.borrow(n))
		keys.Add(key, struct{}{})
		t.keyBytes += sizeOfKey(key)
	}
	t.keys = keys.Tree()
}

// writeImage implements searched.
func (p *partitions) writeImage(w *imageWriter, in searchedIn) {
	w.Number(btree.Len(&p.parts))
	parts := btree.From(&p.parts, "")
	for name, part, ok := btree.Next(&parts); ok; name, part, ok = btree.Next(&parts) {
		w.Sized([]byte(name))
		part.writeImage(w, in)
	}
}

// readImage implements searched.
func (p *partitions) readImage(in *imageReader) {
	for left := in.Number(); left > 0 && in.err == nil; left-- {
		name := string(in.borrow(in.Size()))
		part := p.empty.clone()
		part.readImage(in)
		p.count += part.entries()
		p.bytes += part.memory() + uint64(len(name))
		btree.Set(&p.parts, name, part, in.g.token)
	}
}
