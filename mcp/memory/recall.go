package memory

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// Question asks for facts.
type Question struct {
	Text      string
	Embedding []float32
	// AsOf is when the facts must have held; open for now. History takes those of all times instead.
	AsOf    Span
	History bool
	// Limit bounds the facts, Budget the size of the answer.
	Limit, Budget int
}

// Recalled is the answer to a question.
type Recalled struct {
	Facts     []Fact    `json:"facts"`
	Entities  []Setting `json:"entities,omitempty"`
	Notes     []string  `json:"notes,omitempty"`
	Truncated bool      `json:"truncated,omitempty"`
}

// Fact is a fact as callers see it.
type Fact struct {
	ID        string `json:"id,omitempty"`
	Entity    string `json:"entity"`
	Text      string `json:"fact"`
	To        string `json:"to,omitempty"`
	Topic     string `json:"topic,omitempty"`
	ValidFrom string `json:"valid_from,omitempty"`
	ValidTo   string `json:"valid_to,omitempty"`
	Episode   string `json:"episode,omitempty"`
	Speaker   string `json:"speaker,omitempty"`
	SaidAt    string `json:"said_at,omitempty"`
	// Uncertain says that nothing tells whether it held already at the time in question.
	Uncertain bool `json:"may_have_begun_later,omitempty"`
}

// Setting is an entity of the recalled facts, with a few more of its own.
type Setting struct {
	Name    string   `json:"name"`
	Type    string   `json:"entityType,omitempty"`
	Aliases []string `json:"aliases,omitempty"`
	Also    []string `json:"also,omitempty"`
}

const (
	// leastShare is the part of the best score below which a fact is not worth reading.
	leastShare  = 0.4
	maxSettings = 5
	maxAlso     = 3
)

// Recall returns the facts that answer a question best.
func (m Memory) Recall(q Question) (answer Recalled, err error) {
	err = m.read(func(v *view) error {
		when := cmp.Or(q.AsOf, moment(v.now))
		if q.History {
			when = Span{}
		}
		answer = m.answer(v.rank(q.Text, q.Embedding, when, q.Limit+1), q)
		return nil
	})
	return answer, err
}

// answer spends the budget on notes, then on facts, then on their surroundings.
func (m Memory) answer(r *ranking, q Question) Recalled {
	worthy := r.candidates
	if weak := slices.IndexFunc(worthy, func(c *candidate) bool { return c.score < leastShare*worthy[0].score }); weak >= 0 {
		worthy = worthy[:weak]
	}
	a := Recalled{Facts: []Fact{}, Notes: fitting(m, r.notes(q), q.Budget/3), Truncated: true}
	room := q.Budget - m.Size(a)
	facts := each(first(worthy, q.Limit), r.show)
	a.Facts = fitting(m, facts, room)
	a.Truncated = len(a.Facts) < len(worthy)
	if len(a.Facts) == 0 && len(facts) > 0 { // the beginning of the best one is better than nothing
		best := facts[0]
		for length := room; length > 0 && len(a.Facts) == 0; length = length * 3 / 4 {
			a.Facts = fitting(m, []Fact{{ID: best.ID, Entity: shorten(best.Entity, length), Text: shorten(best.Text, length), ValidTo: best.ValidTo}}, room)
		}
	}
	a.Entities = fitting(m, r.settings(len(a.Facts)), q.Budget-m.Size(a)-len(`,"entities":[]`))
	return a
}

func (r *ranking) show(c *candidate) Fact {
	f := Fact{
		ID: c.handle(), Entity: c.subject.name, Text: c.sentence(), ValidFrom: timeText(c.From), ValidTo: timeText(c.To),
		Episode: c.Episode, Speaker: c.Speaker, SaidAt: timeText(c.SaidAt), Uncertain: r.uncertain(c.fact),
	}
	if !strings.HasPrefix(c.text, c.topic+": ") {
		f.Topic = c.topic
	}
	if c.object != nil {
		f.To = c.object.name
	}
	return f
}

// settings describes the entities of the first facts.
func (r *ranking) settings(shown int) []Setting {
	var entities []*entity
	for _, c := range r.candidates[:shown] {
		for _, e := range c.ends() {
			if len(entities) < maxSettings && !slices.Contains(entities, e) {
				entities = append(entities, e)
			}
		}
	}
	told := map[*candidate]bool{}
	return each(entities, func(e *entity) Setting {
		s := Setting{Name: e.name, Type: e.kind, Aliases: first(e.aliases, maxAlso)}
		for _, c := range r.candidates[shown:] {
			needsTimes := r.when.open() && !c.has(r.now) || r.uncertain(c.fact)
			if len(s.Also) < maxAlso && (c.subject == e || c.object == e) && c.form != asEntity && !needsTimes && !told[c] {
				s.Also, told[c] = append(s.Also, shorten(c.sentence(), maxLine)), true
			}
		}
		return s
	})
}

// notes tells what the facts do not answer.
func (r *ranking) notes(q Question) (notes []string) {
	if q.Embedding != nil && !r.compared {
		notes = append(notes, fmt.Sprintf("no fact has an embedding of %d numbers, so only words were compared", len(q.Embedding)))
	}
	var found cover
	var best float32
	for _, c := range r.candidates {
		found.raise(&c.own, 1)
		best = max(best, r.score(&c.own))
	}
	others := 0
	for _, c := range r.outside {
		if found.raise(&c.own, 1); r.score(&c.own) >= best {
			others++
		}
	}
	if others > 0 {
		notes = append(notes, fmt.Sprintf("facts of other times match as well (%d): pass history or as_of", others))
	}
	var unknown, guessed []string
	for i, t := range r.terms {
		if found[i] == 0 && len(t.forms) == 0 {
			unknown = append(unknown, t.word)
		} else if found[i] < 1 && t.forms[t.stem] == 0 {
			guessed = append(guessed, t.word)
		}
	}
	if len(guessed) > 0 {
		notes = append(notes, "only similar words were found for: "+strings.Join(guessed, ", "))
	}
	if len(unknown) > 0 {
		notes = append(notes, "no fact has the words: "+strings.Join(unknown, ", "))
	}
	return notes
}
