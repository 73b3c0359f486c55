package memory

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// Entity is what a caller says about a person or thing.
type Entity struct {
	Name, Type   string
	Aliases      []string
	Observations []Observation
	// Extras are further properties of its node. Those of a lesson are all null, and name topics.
	Extras    Properties
	Embedding value.Value
}

// Observation is a fact about one entity.
type Observation struct {
	Text string
	// Topic names what has one value at a time: a new observation ends the others of its topic.
	Topic string
	// Replaces is the text or id of an observation that this one ends.
	Replaces  string
	Embedding value.Value
	Span
}

// Relation is a fact about two entities.
type Relation struct {
	Subject, Type, Object string
	Properties            Properties
	// Replaces ends the subject's other relations of the type, TakesOver those of others to the object.
	Replaces, TakesOver bool
	Embedding           value.Value
	Span
}

// Message is a turn of a conversation. It is stored word for word, as an observation about its speaker that is never
// merged with another.
type Message struct {
	Speaker, Text string
	// SaidAt is zero for the time of the lesson.
	SaidAt    time.Time
	Embedding value.Value
	// ID is the caller's name for the turn within its episode; "" for none.
	ID string
}

// Lesson is what one call wants remembered.
type Lesson struct {
	Entities  []Entity
	Relations []Relation
	Messages  []Message
	// Position is how many turns of the episode come before the first message; nil if the caller does not say.
	Position *int
	Source
}

// Embeddings calls visit for everything that can have an embedding, with the text that it stands for.
func (l *Lesson) Embeddings(visit func(text string, embedding *value.Value)) {
	for i := range l.Entities {
		e := &l.Entities[i]
		visit(e.Name+" "+e.Type, &e.Embedding)
		for j := range e.Observations {
			visit(e.Name+": "+e.Observations[j].Text, &e.Observations[j].Embedding)
		}
	}
	for i := range l.Relations {
		r := &l.Relations[i]
		visit(fmt.Sprint(r.Subject, " ", r.Type, " ", r.Object, " ", r.Properties.String()), &r.Embedding)
	}
	for i := range l.Messages {
		visit(l.Messages[i].Speaker+": "+l.Messages[i].Text, &l.Messages[i].Embedding)
	}
}

// Remembered says what a lesson changed. Each of its facts counts as added, updated or known, or is a forgotten turn that was skipped.
type Remembered struct {
	EntitiesCreated int      `json:"entities_created"`
	Added           int      `json:"facts_added"`
	Updated         int      `json:"facts_updated"`
	Known           int      `json:"facts_known"`
	EndedCount      int      `json:"facts_ended"`
	Skipped         int      `json:"forgotten_skipped,omitempty"`
	Merged          []string `json:"merged,omitempty"`
	Similar         []string `json:"similar,omitempty"`
	Ended           []string `json:"ended,omitempty"`
	Notes           []string `json:"notes,omitempty"`
	// Omitted counts the lines that the lists have no room for.
	Omitted int `json:"omitted,omitempty"`
}

// learner plans a lesson.
type learner struct {
	*revision
	source   Source
	report   Remembered
	resolved map[string]*entity
	fresh    []wordedEntity
	listed   []*entity           // those of Lesson.Entities
	topics   map[*claim][]string // of the observations of this lesson
	// forgotten has the tombstones of its episode; without one, of all conversations that have none.
	forgotten tombstones
}

type wordedEntity struct {
	*entity
	words []string
}

// Remember merges a lesson with what is known. Each list of the report has at most limit lines.
func (m Memory) Remember(ctx context.Context, lesson Lesson, limit int) (Remembered, error) {
	if err := checkEpisode(lesson.Episode); err != nil {
		return Remembered{}, err
	}
	n := needs{turns: len(lesson.Messages) > 0, sources: true, relations: map[string]uint64{}}
	n.messages = slices.ContainsFunc(lesson.Messages, func(m Message) bool { return m.ID != "" })
	lesson.Embeddings(func(_ string, e *value.Value) { n.embeddings = n.embeddings || !e.IsNull() })
	for _, r := range lesson.Relations {
		n.relations[r.Type]++
	}
	crowded, err := m.createIndexes(n)
	if err != nil {
		return Remembered{}, err
	}
	var r Remembered
	err = m.write(ctx, func(p *plan) error {
		l := learner{revision: newRevision(p), topics: map[*claim][]string{}, source: lesson.Source, resolved: map[string]*entity{}}
		l.source.SaidAt = cmp.Or(l.source.SaidAt, p.now)
		if crowded {
			l.note("the storage quota has no room for an index of the memory, so recall is slower")
		}
		err := l.learn(lesson)
		r = l.report
		return err
	})
	r.Omitted = m.trim(limit, &r.Merged, &r.Similar, &r.Ended, &r.Notes)
	return r, err
}

// maxListBytes is the room for one list of a report.
const maxListBytes = 4500

// maxLongListBytes is the room for a list whose limit the caller has raised.
const maxLongListBytes = 60_000

// trim shortens the lists of a report, and returns how many lines it dropped.
func (m Memory) trim(limit int, lists ...*[]string) (omitted int) {
	room := min(max(maxListBytes, limit*maxLine), maxLongListBytes)
	for _, list := range lists {
		*list = (*list)[min(m.Offset, len(*list)):]
		kept := fitting(m, first(*list, limit), room)
		omitted = omitted + len(*list) - len(kept)
		*list = kept
	}
	return omitted
}

// fitting returns the first items of a list that fit into some room.
func fitting[T any](m Memory, list []T, room int) []T {
	for i, item := range list {
		room -= m.Size(item) + 1
		if room < 0 {
			return list[:i]
		}
	}
	return list
}

func (l *learner) learn(lesson Lesson) error {
	for _, given := range lesson.Entities {
		if !l.checkpoint() {
			return l.err
		}
		e := l.resolve(given)
		l.checkTopics(e, given)
		given.Extras = nil
		l.describe(e, given)
		l.listed = append(l.listed, e)
		for _, o := range given.Observations {
			if err := l.observe(e, given.Name, o); err != nil || !l.step() {
				return err
			}
		}
	}
	for _, r := range lesson.Relations {
		if !l.checkpoint() {
			return l.err
		}
		l.relate(l.resolve(Entity{Name: r.Subject}), l.resolve(Entity{Name: r.Object}), r)
	}
	l.tell(l.apply())
	if err := l.converse(lesson); err != nil {
		return err
	}
	l.noteEpisode(lesson.Entities)
	return nil
}

// checkTopics fails the view if a null meets a value, or if a topic is a field that create_entities has written, which no observation ends.
func (l *learner) checkTopics(e *entity, given Entity) {
	topics := each(given.Observations, func(o Observation) string { return typeKey(o.Topic) })
	for topic := range given.Extras {
		checkNull(l.view, topic, l.hasTopic(e, topic))
		topics = append(topics, typeKey(topic))
	}
	if !l.isMarked(e) {
		return
	}
	for _, field := range textsOf(l.property(e.id, propertyFields)) {
		if typeKey(field) != "" && slices.Contains(topics, typeKey(field)) && !l.extras(e)[field].IsNull() {
			l.fail(apierror.New(apierror.BadRequest, "%q is a field of %s. Set it with create_entities, or remove it with Cypher first. Nothing was changed", shorten(field, maxLine), shorten(e.name, maxLine)))
		}
	}
}

func (l *learner) note(format string, arguments ...any) {
	l.report.Notes = append(l.report.Notes, shorten(fmt.Sprintf(format, arguments...), 3*maxLine))
}

// resolve returns the entity that has exactly the given name or alias, or else a new one.
func (l *learner) resolve(given Entity) *entity {
	e := l.lookUp(given.Name, given.Type)
	if e == nil {
		return l.introduce(given)
	}
	if e.name != given.Name && l.resolved[given.Name] != e {
		l.resolved[given.Name] = e
		l.report.Merged = append(l.report.Merged, fmt.Sprintf("%s → %s", shorten(given.Name, maxLine), shorten(e.name, maxLine)))
	}
	l.confirm(e)
	return e
}

// maxCompared is how many new entities of a call are compared with similar ones.
const maxCompared = 500

// introduce creates an entity, and tells which others may be the same.
func (l *learner) introduce(given Entity) *entity {
	e := l.create(given.Name)
	l.claimed = append(append(l.claimed, given.Name), given.Aliases...)
	l.report.EntitiesCreated++
	if l.report.EntitiesCreated == maxCompared+1 {
		l.note("only the first %d new entities were compared with similar names", maxCompared)
	}
	if l.report.EntitiesCreated > maxCompared {
		return e
	}
	similar := l.similar(e.name)
	words := coreWords(e.name)
	for _, other := range l.fresh {
		if l.step() && (resemble(words, other.words) || other.answersTo(e.name)) {
			similar = append(similar, other.entity)
		}
	}
	l.fresh = append(l.fresh, wordedEntity{e, words})
	if len(similar) > 0 {
		line := fmt.Sprintf("%s was stored as new; if it is %s, call merge_entities", shorten(e.name, maxLine), strings.Join(namesOf(first(similar, maxSimilar)), " or "))
		l.report.Similar = append(l.report.Similar, line)
	}
	return e
}

// describe sets the type, aliases and embedding of an entity.
func (l *learner) describe(e *entity, given Entity) {
	values := Properties{}
	if !given.Embedding.IsNull() {
		values["embedding"] = given.Embedding
	}
	l.noteDescription(e, given, values)
	maps.Copy(l.record(e).set, values)
	if e.kind == "" && given.Type != "" {
		l.setKind(e, given.Type)
	}
	for _, alias := range given.Aliases {
		others := slices.DeleteFunc(slices.Clone(l.answering(alias)), func(o *entity) bool { return o == e })
		switch {
		case !l.claimAlias(e, alias):
		case len(others) > 0:
			l.note("the alias %s of %s also names %s; if they are the same, call merge_entities", alias, e.name, others[0].name)
		case !e.fresh:
			l.note("%s has the new alias %s", e.name, alias)
		}
	}
}
