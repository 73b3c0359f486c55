package graph

import (
	"errors"
	"maps"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/store"
)

// recordMap is a store for the records of a database without nodes.
type recordMap map[store.Kind]map[string][]byte

func (m recordMap) Set(kind store.Kind, suffix, value []byte) {
	if m[kind] == nil {
		m[kind] = map[string][]byte{}
	}
	m[kind][string(suffix)] = append([]byte(nil), value...)
}

func (m recordMap) Delete(kind store.Kind, suffix []byte) { delete(m[kind], string(suffix)) }

func (m recordMap) Read(kind store.Kind, suffix []byte) ([]byte, bool, error) {
	value, found := m[kind][string(suffix)]
	return value, found, nil
}

func (m recordMap) Scan(kind store.Kind, _ []byte, visit func(suffix, value []byte) error) (err error) {
	for suffix, value := range m[kind] {
		err = errors.Join(err, visit([]byte(suffix), value))
	}
	return err
}

func TestState_IsTheSameInMemoryOnDiskAndInACopy(t *testing.T) {
	for _, how := range []string{"built", "in memory", "cold"} {
		g, records, want := Empty(), recordMap{}, map[string]string{}
		for i, change := range []string{"a=1", "b=2", "a=3", "ab=c", "b=", "a=", "ab="} {
			name, text, _ := strings.Cut(change, "=")
			d := NewDraft(g, VersionID{Term: 1, Sequence: uint64(i + 1)}, DraftLimits{})
			if err := SetState(d, name, text); err != nil {
				t.Fatal(err)
			}
			in := Input{Reader: records, Meta: g.Meta(), Changes: d.Changes()}
			if how != "cold" {
				in.Graph = g
			}
			if how == "built" {
				in.Built = d.Graph()
			}
			out, err := Apply(in)
			if err != nil || out.WriteTo(records) != nil {
				t.Fatal(err)
			}
			if before := maps.Collect(StateOf(g).All()); !maps.Equal(before, want) {
				t.Errorf("%s, %s has changed the version before it to %v", how, change, before)
			}
			if g, want[name] = d.Graph(), text; text == "" {
				delete(want, name)
			}
			loaded, err := Load(records)
			recounted, badCount := RecountStore(records)
			if err != nil || badCount != nil || recounted != g.Meta() || out.Meta != g.Meta() || !maps.Equal(maps.Collect(StateOf(loaded).All()), want) {
				t.Fatalf("%s, after %s: got %+v and %+v (%v, %v), want %+v", how, change, out.Meta, recounted, err, badCount, g.Meta())
			}
			c := NewCopy(g, DraftLimits{}, nil)
			if _, err := c.Next(); err != nil || c.Made().Digest != g.Meta().Digest || g.Meta().Bytes != 0 || (g.Meta().Digest == Digest{}) != (len(want) == 0) {
				t.Errorf("after %s: the copy has %+v (%v), and the version %+v", change, c.Made(), err, g.Meta())
			}
		}
	}
}

func TestState_HasAFrozenDigestAndABound(t *testing.T) {
	if got := (State{}).With("name", "text").Digest().String(); got != "97a0a815353cd62ad99e92f6832daf15" {
		t.Errorf("got the digest %s", got)
	}
	d := NewDraft(Empty(), VersionID{Sequence: 1}, DraftLimits{})
	if err := SetState(d, "a", strings.Repeat("x", MaxStateBytes)); !errors.As(err, new(*LimitError)) || !d.Empty() {
		t.Errorf("beyond the bound: got %v", err)
	}
}
