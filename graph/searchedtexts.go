package graph

import (
	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/graph/value"
)

// texts is the content of a full-text index.
type texts struct {
	index    fulltext.Index
	fields   int             // how many of the properties it has
	unknown  error           // a newer release made the index with an analyser that this one lacks
	had, has []fulltext.Text // scratch of move
}

// newFulltext returns an empty index of the first properties of a definition.
func newFulltext(d *IndexDefinition, fields []string) searched {
	if d.enables(settingTerms) {
		return &terms{fields: fields}
	}
	index, err := fulltext.New(fulltext.Config{
		Analyzer: wordOf(d.Settings, settingAnalyzer), Fields: fields, Legacy: d.analyzerVersion == 0, Version: d.analyzerVersion,
	})
	return &texts{index: index, fields: len(fields), unknown: err}
}

// clone implements searched.
func (t *texts) clone() searched { return &texts{index: t.index, fields: t.fields, unknown: t.unknown} }

// move implements searched.
func (t *texts) move(in searchedIn, id uint64, had, has fields, token uint64) error {
	if t.unknown != nil {
		return nil
	}
	keys := in.x.keys[:t.fields]
	t.had, t.has = appendTextsOf(t.had[:0], keys, had), appendTextsOf(t.has[:0], keys, has)
	err := t.index.Move(id, t.had, t.has, token, in.pacer)
	clear(t.had) // their strings belong to records
	clear(t.has)
	return err
}

// fillTexts is fill for a full-text index.
func (m *mutation) fillTexts(x *Index, b *fulltext.Builder) error {
	var has []fulltext.Text
	err := m.eachIn(x, func(id uint64, properties fields) error {
		x.bytes += x.entryBytes(properties)
		has = appendTextsOf(has[:0], x.keys, properties)
		return b.Add(id, has)
	})
	if err != nil {
		return err
	}
	return b.Finish()
}

// appendTextsOf appends the strings of an entity's properties, and of those that are lists of strings. Other values are
// not in the index.
func appendTextsOf(dst []fulltext.Text, keys []PropertyKey, properties fields) []fulltext.Text {
	for field, k := range keys {
		switch v := decodeProperty(properties.find(k)); v.Kind() {
		case value.KindString:
			dst = append(dst, fulltext.Text{Field: field, Text: v.Str()})
		case value.KindList:
			for _, item := range v.List() {
				if item.Kind() == value.KindString {
					dst = append(dst, fulltext.Text{Field: field, Text: item.Str()})
				}
			}
		}
	}
	return dst
}

// same implements searched.
func (t *texts) same(other searched) bool { return t.index.Same(&other.(*texts).index) }

// entries implements searched.
func (t *texts) entries() uint64 { return t.index.Len() }

// memory implements searched.
func (t *texts) memory() uint64 { return t.index.MemoryBytes() }
