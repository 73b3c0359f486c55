package memory

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/hivellm/nexus/graph/value"
)

// statement is one occasion on which a fact was said, exactly as it was said. A fact's times, source and properties are derived
// from its statements and those of its rivals (timeline.go).
type statement struct {
	Source
	Span
	// text is the observation, or the type of the relation, as its entity had it spelled. Facts that a merge joins may differ in that.
	text       string
	topic      string
	properties Properties
	// names are those under which it spoke of its subject and object; "" for the entity's own.
	names [2]string
	// kept has the causes of the end and the properties that it did not state, but has kept from erased facts.
	kept causes
	// replaced is the fingerprint of the observation that it ends.
	replaced string
	// replaces and takesOver are the flags of a relation.
	replaces, takesOver bool
	// bounded means that the fact did not hold before it was said. Only facts of earlier releases have it.
	bounded bool
	// sequence orders rivals that were said at the same time, by their arrival.
	sequence int
}

// fingerprint identifies a text. A statement holds that in place of the text, which forget must be able to erase.
func fingerprint(key string) string {
	sum := sha256.Sum256([]byte(key))
	return hex.EncodeToString(sum[:12])
}

// foreign reports whether the statement stands for a fact that was written by Cypher or by the public server's tools.
func (s *statement) foreign() bool { return s.SaidAt.IsZero() }

func (s *statement) dated() bool { return !s.From.IsZero() }

// onlyEnds reports whether the statement says no more than when the fact ended.
func (s *statement) onlyEnds() bool { return !s.dated() && s.endedBy(s.SaidAt) }

// start is the earliest time at which the statement says anything about its fact.
func (s *statement) start() time.Time {
	if s.onlyEnds() {
		return s.To
	}
	return cmp.Or(s.From, s.SaidAt)
}

// repeats reports whether two statements are the same but for their arrival.
func (s *statement) repeats(o *statement) bool {
	adds, contradicts := s.properties.compare(o.properties)
	return s.Source == o.Source && s.Span == o.Span && s.topic == o.topic && s.replaced == o.replaced && s.replaces == o.replaces &&
		s.names == o.names && s.takesOver == o.takesOver && s.bounded == o.bounded && len(s.properties) == len(o.properties) && !adds && !contradicts
}

// propertyStatements is the property of a fact's node or relationship that holds its statements, as storedStatements in JSON. It is
// absent if the other properties imply them.
const propertyStatements = "memory_statements"

type storedStatements struct {
	Statements []storedStatement `json:"statements"`
	// Inherited names the properties that the relation took over from its predecessor.
	Inherited []string `json:"inherited,omitempty"`
	// Causes has those of its end and its inherited properties that were stated under other names.
	Causes causes `json:"causes,omitempty"`
}

type storedStatement struct {
	Episode string  `json:"episode,omitempty"`
	Speaker string  `json:"speaker,omitempty"`
	SaidAt  string  `json:"said_at,omitempty"`
	From    string  `json:"valid_from,omitempty"`
	To      string  `json:"valid_to,omitempty"`
	Topic   string  `json:"topic,omitempty"`
	Text    *string `json:"text,omitempty"` // nil for that of the fact
	Subject string  `json:"subject,omitempty"`
	Object  string  `json:"object,omitempty"`
	// Properties are names. The values are the relation's, since its statements never contradict each other.
	Properties []string `json:"properties,omitempty"`
	Kept       causes   `json:"kept,omitempty"`
	Replaced   string   `json:"replaced,omitempty"`
	Replaces   bool     `json:"replaces,omitempty"`
	TakesOver  bool     `json:"takes_over,omitempty"`
	Bounded    bool     `json:"bounded,omitempty"`
	Sequence   int      `json:"sequence,omitempty"`
}

// takesOverMark is in the JSON of every relation that has a statement with takesOver. Within a JSON string, the quotes would be escaped.
const takesOverMark = `"takes_over":true`

// implied returns the one statement that a fact's own properties stand for.
func (f *fact) implied() *statement {
	s := &statement{Source: f.Source, Span: f.Span, text: f.text, topic: f.topic, properties: f.properties}
	if s.dated() && s.From.Equal(s.SaidAt) && s.To.IsZero() {
		s.From = time.Time{}
		s.bounded = true
	}
	return s
}

// statements returns the fact's statements, at least one. A list that Cypher has made unreadable counts as absent.
func (f *fact) statements() []*statement {
	if f.said != nil {
		return f.said
	}
	var stored storedStatements
	if f.listed == "" || json.Unmarshal([]byte(f.listed), &stored) != nil || len(stored.Statements) == 0 {
		f.said = []*statement{f.implied()}
		return f.said
	}
	f.inherited = stored.Inherited
	f.causes = stored.Causes
	unclaimed := maps.Clone(f.properties) // set by Cypher or create_relations: they stay as long as any statement does
	maps.DeleteFunc(unclaimed, func(name string, _ value.Value) bool {
		return slices.Contains(stored.Inherited, name) ||
			slices.ContainsFunc(stored.Statements, func(s storedStatement) bool { return slices.Contains(s.Properties, name) })
	})
	at := func(text string) time.Time {
		span, _ := ParseSpan(text)
		return span.From
	}
	for _, s := range stored.Statements {
		properties := unclaimed.with(nil)
		for _, name := range s.Properties {
			if v, has := f.properties[name]; has {
				properties[name] = v
			}
		}
		f.said = append(f.said, &statement{
			Source: Source{s.Episode, s.Speaker, at(s.SaidAt)}, Span: Span{at(s.From), at(s.To)}, topic: s.Topic, properties: properties,
			replaced: s.Replaced, replaces: s.Replaces, takesOver: s.TakesOver, bounded: s.Bounded, sequence: s.Sequence,
			names: [2]string{s.Subject, s.Object}, text: *cmp.Or(s.Text, &f.text), kept: s.Kept,
		})
	}
	return f.said
}

// encodeStatements returns the value of propertyStatements; "" if it is not needed.
func (f *fact) encodeStatements() string {
	if f.said == nil {
		return f.listed
	}
	if len(f.said) == 1 && f.said[0].sequence == 0 && !f.owesToOtherNames() && f.said[0].repeats(f.implied()) {
		return ""
	}
	stored := storedStatements{Inherited: f.inherited, Causes: f.causes}
	for _, s := range f.said {
		var text *string
		if s.text != f.text {
			text = &s.text
		}
		stored.Statements = append(stored.Statements, storedStatement{
			Episode: s.Episode, Speaker: s.Speaker, SaidAt: timeText(s.SaidAt), From: timeText(s.From), To: timeText(s.To), Topic: s.topic, Text: text, Kept: s.kept,
			Subject: s.names[0], Object: s.names[1], Properties: slices.Sorted(maps.Keys(s.properties)),
			Replaced: s.replaced, Replaces: s.replaces, TakesOver: s.takesOver, Bounded: s.bounded, Sequence: s.sequence,
		})
	}
	encoded, _ := json.Marshal(stored) // it has only strings, numbers and booleans
	return string(encoded)
}

// maxPlainRepeats bounds the statements of one fact that differ in nothing but the time of saying.
const maxPlainRepeats = 100

// thin drops statements that repeat another one from the same source beyond maxPlainRepeats. The first ones and the last stay.
// The list must be in the order of time.
func thin(list []*statement) []*statement {
	if len(list) <= maxPlainRepeats {
		return list
	}
	type origin struct{ episode, speaker string }
	repeats := map[origin][]*statement{}
	dropped := map[*statement]bool{}
	for _, s := range list {
		key := origin{s.Episode, s.Speaker}
		if earlier := repeats[key]; len(earlier) >= maxPlainRepeats {
			last := earlier[len(earlier)-1]
			again := *last
			again.SaidAt = s.SaidAt
			dropped[last] = again.repeats(s)
		}
		repeats[key] = append(repeats[key], s)
	}
	return slices.DeleteFunc(list, func(s *statement) bool { return dropped[s] })
}
