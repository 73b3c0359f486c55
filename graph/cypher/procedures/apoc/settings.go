package apoc

import (
	"math"
	"strconv"
	"strings"

	"github.com/hivellm/nexus/graph/cypher/fn"
	"github.com/hivellm/nexus/graph/value"
)

// settings reads the entries of a configuration. The first one of a wrong type is the error.
type settings struct {
	m   *value.Map
	err error
}

func (s *settings) fail(err error) {
	if s.err == nil {
		s.err = err
	}
}

func (s *settings) get(name string, want fn.Types) value.Value {
	v, _ := s.m.Lookup(name)
	if !v.IsNull() && !want.Has(v.Kind()) {
		s.fail(invalid("%s must be %s, found %s", name, want.String(), v.Kind()))
		return value.Null
	}
	return v
}

// number also takes a float, as JavaScript sends, or a string, and drops the fraction.
func (s *settings) number(name string, otherwise int64) int64 {
	v := s.get(name, fn.Number|fn.Text)
	if v.IsNull() {
		return otherwise
	}
	f, ok := v.Number()
	if !ok && len(v.Str()) <= maxDirective {
		parsed, err := strconv.ParseFloat(v.Str(), 64)
		f, ok = parsed, err == nil
	}
	if !ok || math.IsNaN(f) {
		s.fail(invalid("%s must be a number", name))
		return otherwise
	}
	return int64(min(max(f, -1), 1<<31))
}

// flag also takes a number or a string: all are true but 0, and the words that APOC takes for false.
func (s *settings) flag(name string, otherwise bool) bool {
	switch v := s.get(name, fn.Boolean|fn.Number|fn.Text); v.Kind() {
	case value.KindNull:
		return otherwise
	case value.KindBool:
		return v.Bool()
	case value.KindString:
		return v.Str() != "" && v.Str() != "0" && !strings.EqualFold(v.Str(), "false") && !strings.EqualFold(v.Str(), "no")
	default:
		f, _ := v.Number()
		return math.Abs(f) >= 1
	}
}

func (s *settings) text(name string) string {
	if v := s.get(name, fn.Text); !v.IsNull() {
		return v.Str()
	}
	return ""
}

// word returns a setting that is one of a few short words, in upper case.
func (s *settings) word(name string) string {
	text := s.text(name)
	return strings.ToUpper(text[:min(len(text), maxShown)])
}

// enabled returns a flag of a configuration, which is false unless it is there.
func enabled(config value.Value, name string) bool {
	return (&settings{m: mapOrEmpty(config)}).flag(name, false)
}
