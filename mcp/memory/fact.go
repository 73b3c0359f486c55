package memory

import (
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// The labels and the relationship type of a memory.
const (
	labelEntity    = "Entity"
	labelMentioned = "MentionedOnly"  // an entity that only create_relations has named
	labelFact      = "MemoryFact"     // an observation
	labelEntry     = "MemoryRelation" // puts the properties and embedding of a relation into the indexes
	typeAbout      = "ABOUT"
)

// Properties are values by name.
type Properties map[string]value.Value

// MarshalJSON implements json.Marshaler.
func (p Properties) MarshalJSON() ([]byte, error) { return value.AppendJSON(nil, p.value()), nil }

func (p Properties) value() value.Value {
	var b value.MapBuilder
	for name, v := range p {
		b.Set(name, v)
	}
	return value.MapOf(b.Map())
}

// String lists the properties by name.
func (p Properties) String() string {
	var parts []string
	for _, name := range slices.Sorted(maps.Keys(p)) {
		parts = append(parts, name+": "+TextOf(p[name]))
	}
	return strings.Join(parts, ", ")
}

// with returns the properties of both; the newer ones win.
func (p Properties) with(newer Properties) Properties {
	all := Properties{}
	maps.Copy(all, p)
	maps.Copy(all, newer)
	return all
}

// compare tells what newer properties would do to these.
func (p Properties) compare(newer Properties) (adds, contradicts bool) {
	for name, v := range newer {
		old, has := p[name]
		adds = adds || !has
		contradicts = contradicts || has && !value.Equivalent(old, v)
	}
	return adds, contradicts
}

// entity is a node with labelEntity, or one that a plan will create.
type entity struct {
	id         graph.NodeID // if it is fresh, its place among the plan's new entities
	fresh      bool
	name, kind string
	aliases    []string
	mentioned  bool
}

func (e *entity) names() []string { return append([]string{e.name}, e.aliases...) }

// form is how a fact is stored.
type form uint8

const (
	asNode         form = iota // an observation with labelFact
	asItem                     // an observation in its entity's list, without source and times
	asRelationship             // a relation
	asEntity                   // that the entity exists, with its type and aliases
)

// Source is where a fact came from.
type Source struct {
	Episode, Speaker string
	SaidAt           time.Time
}

// fact is an observation about an entity, or a relation from it to another one.
type fact struct {
	form            form
	id              uint64 // of the node or relationship; for an item a checksum
	fresh           bool
	subject, object *entity
	text            string // for a relation its type
	topic           string
	properties      Properties
	entry           string   // shared by a relation and its node with labelEntry
	turn            position // "" unless it is a turn of a conversation
	message         string   // the value of propertyMessage
	embedding       value.Value
	added           provenance // of a relation
	Source
	Span

	listed    string       // the stored value of propertyStatements
	said      []*statement // nil until statements is called
	inherited []string     // see storedStatements
	causes    causes       // likewise
	joined    bool         // the plan erases it because another fact has taken over its statements
	moved     bool         // or because they are made about another entity
}

// setProperties sets properties of a relation outside of any statement.
func (f *fact) setProperties(p Properties) {
	for _, s := range f.statements() {
		s.properties = s.properties.with(p)
	}
	f.properties = f.properties.with(p)
	f.inherited = slices.DeleteFunc(f.inherited, func(name string) bool { return !p[name].IsNull() })
}

// factKey identifies a stored fact.
type factKey struct {
	form    form
	subject graph.NodeID
	id      uint64
	item    string // whose checksum another may share
}

func (f *fact) key() factKey {
	if f.form == asItem {
		return factKey{f.form, f.subject.id, f.id, f.text}
	}
	return factKey{f.form, f.subject.id, f.id, ""}
}

func itemOf(e *entity, text string) *fact {
	return &fact{form: asItem, id: uint64(crc32.ChecksumIEEE([]byte(text))), subject: e, text: text}
}

// handle is the id that callers see.
func (f *fact) handle() string {
	switch f.form {
	case asNode:
		return fmt.Sprintf("f%d", f.id)
	case asRelationship:
		return fmt.Sprintf("r%d", f.id)
	case asItem:
		return fmt.Sprintf("o%d-%x", f.subject.id, f.id)
	}
	return ""
}

// ends returns the entities of a fact, each once.
func (f *fact) ends() []*entity {
	if f.object == nil || f.object == f.subject {
		return []*entity{f.subject}
	}
	return []*entity{f.subject, f.object}
}

// sentence is the fact as callers read it beside the name of its subject.
func (f *fact) sentence() string {
	text := f.text
	if f.object != nil {
		text = f.subject.name + " " + f.text + " " + f.object.name
	}
	if properties := f.allProperties(); len(properties) > 0 {
		text += " (" + properties.withoutEmbeddings().String() + ")"
	}
	return text
}

// MinEmbedding is the length from which a list of numbers counts as an embedding.
const MinEmbedding = 64

// IsEmbedding reports whether a value is a vector, or a long list of numbers.
func IsEmbedding(v value.Value) bool {
	isOther := func(item value.Value) bool { return item.Kind() != value.KindFloat && item.Kind() != value.KindInt }
	return v.Kind() == value.KindVector || v.Kind() == value.KindList && len(v.List()) >= MinEmbedding && !slices.ContainsFunc(v.List(), isOther)
}

func (p Properties) withoutEmbeddings() Properties {
	shown := p.with(nil)
	for name, v := range p {
		if IsEmbedding(v) {
			shown[name] = value.String("[…]")
		}
	}
	return shown
}

// line is the fact by itself, short enough for a list.
func (f *fact) line() string { return shorten(f.wholeLine(), maxLine) }

func (f *fact) wholeLine() string {
	if f.object != nil {
		return f.sentence()
	}
	return f.subject.name + ": " + f.sentence()
}

// maxLine is the most bytes of a fact or name that a report repeats.
const maxLine = 200

func shorten(text string, bytes int) string {
	if len(text) <= bytes {
		return text
	}
	return strings.ToValidUTF8(text[:bytes], "") + "…"
}

// stored returns the properties of the fact's node or relationship.
func (f *fact) stored() Properties {
	p := Properties{
		"episode": optional(f.Episode), "speaker": optional(f.Speaker), "said_at": timeValue(f.SaidAt),
		"valid_from": timeValue(f.From), "valid_to": timeValue(f.To), "memory_entry": optional(f.entry),
		propertyStatements: optional(f.encodeStatements()),
	}
	if f.form == asNode {
		p["text"] = value.String(f.text)
		p["topic"] = optional(f.topic)
		p["about"] = value.String(f.subject.name)
		if f.turn != "" {
			p[propertyTurn] = value.String(string(f.turn))
		}
		if f.message != "" {
			p[propertyMessage] = value.String(f.message)
		}
		if !f.embedding.IsNull() {
			p["embedding"] = f.embedding
		}
	}
	return p.with(f.properties)
}

// load is the reverse of stored, for one property. A value of an unexpected type is an ordinary property.
func (f *fact) load(name string, v value.Value) {
	at, isTime := timeOf(v)
	switch isText := v.Kind() == value.KindString; {
	case name == "said_at" && isTime:
		f.SaidAt = at
	case name == "valid_from" && isTime:
		f.From = at
	case name == "valid_to" && isTime:
		f.To = at
	case name == "episode" && isText:
		f.Episode = v.Str()
	case name == "speaker" && isText:
		f.Speaker = v.Str()
	case name == "memory_entry" && isText:
		f.entry = v.Str()
	case name == propertyStatements && isText:
		f.listed = v.Str()
	case v.IsNull():
	case f.properties == nil:
		f.properties = Properties{name: v}
	default:
		f.properties[name] = v
	}
}

func optional(text string) value.Value {
	if text == "" {
		return value.Null
	}
	return value.String(text)
}

// TextOf returns any value as a text: Cypher may have stored a number or a list where a text is expected.
func TextOf(v value.Value) string {
	switch {
	case v.Kind() == value.KindString:
		return v.Str()
	case v.IsNull():
		return ""
	case v.Kind() == value.KindList && len(v.List()) == 1:
		return TextOf(v.List()[0])
	}
	return strings.Trim(string(value.AppendJSON(nil, v)), `"`)
}

// textsOf returns the items of a list as texts. Any other value is a list of one.
func textsOf(v value.Value) []string {
	switch v.Kind() {
	case value.KindNull:
		return nil
	case value.KindList:
		return each(v.List(), TextOf)
	}
	return []string{TextOf(v)}
}
