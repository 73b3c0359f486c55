package packstream

import (
	"bytes"
	"errors"
	"math"
	"strings"
	"testing"

	"github.com/hivellm/nexus/graph/value"
)

func values() []value.Value {
	var m value.MapBuilder
	for i := range 300 {
		m.Set(strings.Repeat("k", i), value.Int(int64(i)))
	}
	zoned, err := value.Instant{EpochSeconds: 1e9, Nano: 7}.In("Europe/Berlin")
	if err != nil {
		panic(err)
	}
	list := []value.Value{
		value.Null, value.Bool(true), value.Bool(false), value.Float(-0.5), value.Float(math.Inf(1)), value.String(""), value.String(strings.Repeat("é", 70_000)),
		value.Bytes([]byte{1, 2}), value.MapOf(m.Map()), value.DateOf(value.Date{EpochDays: -1}), value.LocalTimeOf(value.LocalTime{NanoOfDay: 1}),
		value.TimeOf(value.Time{NanoOfDay: 2, OffsetSeconds: -3600}), value.LocalDateTimeOf(value.LocalDateTime{EpochSeconds: -5, Nano: 9}),
		value.DateTimeOf(value.DateTime{EpochSeconds: 5, OffsetSeconds: 7200}), value.DateTimeOf(zoned), value.DurationOf(value.Duration{Months: 1, Days: -2, Seconds: 3, Nanos: 4}),
		value.PointOf(value.Point{SRID: value.SRIDCartesian_2D, X: 1}), value.PointOf(value.Point{SRID: value.SRIDWGS84_3D, Y: 1, Z: 2}),
	}
	for _, n := range []int64{0, -16, -17, 127, 128, -128, -129, math.MaxInt16, math.MinInt16 - 1, math.MaxInt32, math.MinInt32 - 1, math.MaxInt64, math.MinInt64} {
		list = append(list, value.Int(n))
	}
	for t := value.Integer8; t <= value.Float64; t++ {
		v, err := value.MakeVector(t, []value.Value{value.Int(-128), value.Float(100.5)})
		if err != nil {
			panic(err)
		}
		list = append(list, value.VectorOf(v))
	}
	return append(list, value.List(list))
}

func TestValues_ReadAsWritten(t *testing.T) {
	for _, form := range []Form{{}, {LocalSeconds: true}} {
		for _, v := range values() {
			encoded := AppendValue(nil, v, form)
			reader := NewReader(encoded, nil)
			got, err := reader.Value()
			if err == nil {
				err = reader.End()
			}
			if err != nil || !value.Equivalent(got, v) || got.Kind() != v.Kind() {
				t.Errorf("%s: got %s, %v", value.AppendJSON(nil, v), value.AppendJSON(nil, got), err)
			}
		}
	}
}

func TestReader_RefusesWhatNoPropertyCanBe(t *testing.T) {
	for name, message := range map[string][]byte{
		"a node":                AppendMapSize(AppendListSize(AppendInt(AppendStruct(nil, TagNode, 3), 1), 0), 0),
		"a far date":            AppendInt(AppendStruct(nil, tagDate, 1), math.MaxInt64),
		"an unknown zone":       AppendString(AppendInt(AppendInt(AppendStruct(nil, tagDateTimeZone, 3), 1), 1), "Mars/Base"),
		"a vector of nothing":   appendBytes(appendBytes(AppendStruct(nil, tagVector, 2), []byte{markInt8}), nil),
		"a vector of texts":     appendBytes(appendBytes(AppendStruct(nil, tagVector, 2), []byte{markString8}), []byte{1}),
		"a vector with a NaN":   appendBytes(appendBytes(AppendStruct(nil, tagVector, 2), []byte{markFloat32}), []byte{0x7f, 0xc0, 0, 0}),
		"a vector without type": appendBytes(appendBytes(AppendStruct(nil, tagVector, 2), nil), []byte{1}),
		"an unknown point":      AppendFloat(AppendFloat(AppendInt(AppendStruct(nil, tagPoint2D, 3), 1), 1), 1),
	} {
		reader := NewReader(message, nil)
		_, err := reader.Value()
		if err == nil {
			err = reader.End()
		}
		if unfit := (*ValueError)(nil); !errors.As(err, &unfit) {
			t.Errorf("%s: got %v, want a ValueError", name, err)
		}
	}
}

// TestVector_AsDriversKnowIt compares the bytes with those that Neo4j's drivers exchange.
func TestVector_AsDriversKnowIt(t *testing.T) {
	v, err := value.VectorOfFloats([]float32{1, -2.5})
	if err != nil {
		t.Fatal(err)
	}
	want := []byte{0xB2, 'V', 0xCC, 1, 0xC6, 0xCC, 8, 0x3F, 0x80, 0, 0, 0xC0, 0x20, 0, 0}
	if got := AppendValue(nil, value.VectorOf(v), Form{}); !bytes.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
	old := NewReader(want, nil)
	old.NoVectors = true
	if _, err := old.Value(); err != nil || old.End() == nil {
		t.Errorf("a client whose version has no vectors sent one: got %v, %v", err, old.End())
	}
	reader := NewReader(AppendValue(nil, value.VectorOf(v), Form{NoVectors: true}), nil)
	instead, err := reader.Value()
	if got := string(value.AppendJSON(nil, instead)); err != nil || got != `{"originalType":"VECTOR(2, FLOAT32)","reason":"UNKNOWN_TYPE"}` {
		t.Errorf("an older client gets %s, %v", got, err)
	}
}

// FuzzReader looks for messages that break the reader, or that it understands but writes differently.
func FuzzReader(f *testing.F) {
	for _, v := range values() {
		if encoded := AppendValue(nil, v, Form{}); len(encoded) < 1000 {
			f.Add(encoded)
		}
	}
	f.Fuzz(func(t *testing.T, message []byte) {
		reader := NewReader(message, nil)
		v, err := reader.Value()
		if err != nil || reader.End() != nil {
			return
		}
		again, err := NewReader(AppendValue(nil, v, Form{}), nil).Value()
		if err != nil || !value.Equivalent(again, v) {
			t.Errorf("read %s, wrote and read %s, %v", value.AppendJSON(nil, v), value.AppendJSON(nil, again), err)
		}
	})
}
