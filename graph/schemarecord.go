package graph

import (
	"github.com/hivellm/nexus/graph/value"
)

// The first item of a schema record says what it describes.
const (
	schemaIndex      = 0 // a range index
	schemaConstraint = 1
	schemaSearch     = 2 // an index of another kind, or an expiry rule
)

// appendIndexRecord appends the record of an index (docs/specs/records.md).
func appendIndexRecord(dst []byte, d IndexDefinition) []byte {
	if d.Kind != RangeIndex || d.isRule() {
		return appendSearchRecord(dst, d)
	}
	return appendSchemaRecord(dst, schemaIndex, 0, d.Name, d.Entity, d.LabelsOrTypes[0], d.Properties, d.OwningConstraint)
}

// appendSearchRecord appends the record of an index with settings.
func appendSearchRecord(dst []byte, d IndexDefinition) []byte {
	dst = append(dst, recordFormat, 0x97, schemaSearch, byte(d.Kind))
	dst = append(value.AppendEncodedString(dst, d.Name), byte(d.Entity))
	dst = appendTexts(appendTexts(dst, d.LabelsOrTypes), d.Properties)
	return value.AppendEncoded(dst, value.MapOf(d.storedSettings()))
}

func appendTexts(dst []byte, list []string) []byte {
	dst = appendArray(dst, len(list))
	for _, s := range list {
		dst = value.AppendEncodedString(dst, s)
	}
	return dst
}

// appendConstraintRecord appends the record of a constraint.
func appendConstraintRecord(dst []byte, d ConstraintDefinition) []byte {
	partner := d.OwnedIndex
	if d.Kind == Typed {
		partner = d.PropertyType.String()
	}
	return appendSchemaRecord(dst, schemaConstraint, d.Kind, d.Name, d.Entity, d.LabelOrType, d.Properties, partner)
}

func appendSchemaRecord(dst []byte, what byte, kind ConstraintKind, name string, entity EntityKind, over string, properties []string, partner string) []byte {
	dst = append(dst, recordFormat, 0x97, what, byte(kind))
	dst = append(value.AppendEncodedString(dst, name), byte(entity))
	dst = appendTexts(value.AppendEncodedString(dst, over), properties)
	return value.AppendEncodedString(dst, partner)
}

// decodeSchemaRecord decodes untrusted bytes. Exactly one of the results is set.
func decodeSchemaRecord(id uint64, record []byte) (*IndexDefinition, *ConstraintDefinition, error) {
	r := frameReader{rest: record}
	format := r.byte()
	shape := r.byte()
	what := r.byte()
	kind := r.byte()
	if what == schemaSearch {
		d, err := decodeSearchRecord(id, record)
		return d, nil, err
	}
	name := r.text()
	entity := r.byte()
	over := r.text()
	properties := r.texts()
	partner := r.text()
	var allowed PropertyType
	if ConstraintKind(kind) == Typed {
		allowed = ParsePropertyType(partner)
		partner = ""
	}
	if r.bad || len(r.rest) > 0 || format != recordFormat || shape != 0x97 || what > schemaConstraint ||
		kind > byte(Typed) || !allowed.fits(ConstraintKind(kind)) || entity > byte(RelationshipEntity) || len(properties) == 0 {
		return nil, nil, malformed("schema record %d", id)
	}
	if what == schemaIndex {
		return &IndexDefinition{ID: id, Name: name, Entity: EntityKind(entity), LabelsOrTypes: []string{over}, Properties: properties, OwningConstraint: partner}, nil, nil
	}
	return nil, &ConstraintDefinition{id, name, ConstraintKind(kind), EntityKind(entity), over, properties, partner, allowed}, nil
}

// decodeSearchRecord decodes the record of an index with settings.
func decodeSearchRecord(id uint64, record []byte) (*IndexDefinition, error) {
	r := frameReader{rest: record}
	format := r.byte()
	shape := r.byte()
	_ = r.byte()
	kind := r.byte()
	d := &IndexDefinition{ID: id, Kind: IndexKind(kind), Name: r.text(), Entity: EntityKind(r.byte()), LabelsOrTypes: r.texts(), Properties: r.texts()}
	settings, rest, err := value.Decode(r.rest)
	if r.bad || err != nil || len(rest) > 0 || format != recordFormat || shape != 0x97 || settings.Kind() != value.KindMap ||
		!d.Kind.holds(settings.Map()) || d.Entity > RelationshipEntity || !d.Kind.takes(len(d.LabelsOrTypes), len(d.Properties)) {
		return nil, malformed("schema record %d", id)
	}
	d.loadSettings(settings.Map())
	return d, nil
}
