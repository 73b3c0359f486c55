package memory

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"
)

// Question asks for facts.
type Question struct {
	Text      string
	Embedding []float32
	// AsOf is when the facts must have held; open for now or later. History takes those of all times instead.
	AsOf    Span
	History bool
	// Filter narrows the facts. Without Text and Embedding, the answer has the most recently said ones.
	Filter Filter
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
	// InReplyTo quotes the turns that a turn answers, each on a line with its speaker.
	InReplyTo string `json:"in_reply_to,omitempty"`
	// Uncertain says that nothing tells whether it held already at the time in question.
	Uncertain bool `json:"may_have_begun_later,omitempty"`
	// Upcoming says that it begins in the future.
	Upcoming bool `json:"not_yet_begun,omitempty"`
	// Score is how well it matches, from 0 to 1; 0 in an answer without a question.
	Score float64 `json:"score,omitempty"`
	// Repeats is nil if it was said only once.
	Repeats *Repeats `json:"also_said,omitempty"`
}

// Repeats are the other statements of a fact.
type Repeats struct {
	Count int `json:"count"`
	// Statements has at most maxRepeats of them: first those with a date of their own, then the latest.
	Statements []Statement `json:"statements,omitempty"`
}

// Statement is one occasion on which a fact was said.
type Statement struct {
	ValidFrom string `json:"valid_from,omitempty"`
	ValidTo   string `json:"valid_to,omitempty"`
	Episode   string `json:"episode,omitempty"`
	Speaker   string `json:"speaker,omitempty"`
	SaidAt    string `json:"said_at,omitempty"`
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
	maxAlso     = 2
	maxAliases  = 3
	maxRepeats  = 10
	// answeredShare is the part of a question that one fact must match for those that match only a name to be left out.
	answeredShare = 0.8
)

// Recall returns the facts that answer a question best.
func (m Memory) Recall(q Question) (answer Recalled, err error) {
	err = m.read(func(v *view) error {
		when := cmp.Or(q.AsOf, Span{From: v.now})
		if q.History {
			when = Span{}
		}
		if q.Text != "" || q.Embedding != nil {
			asked := inquiry{embedding: q.Embedding, when: when, filter: q.Filter, limit: q.Limit}
			asked.date, asked.text = findDate(v, q.Text)
			answer = m.answer(v.rank(asked, q.Limit+1), q)
			return nil
		}
		r := newRanking(v, &question{}, when, q.Filter)
		latest := v.latest(q.Filter, when, q.Limit+1)
		r.candidates = each(latest, func(f *fact) *candidate { return &candidate{fact: f} })
		answer = m.answer(r, q)
		return nil
	})
	return answer, err
}

// answer spends the budget on notes, then on facts, then on their surroundings.
func (m Memory) answer(r *ranking, q Question) Recalled {
	worthy := r.worthy()
	a := Recalled{Facts: []Fact{}, Notes: fitting(m, r.notes(q), q.Budget/3), Truncated: true}
	room := q.Budget - m.Size(a)
	facts := each(first(worthy, q.Limit), r.show)
	for i, f := range facts { // a long list of repetitions must not displace the facts
		if f.Repeats != nil && m.Size(f.Repeats) > room/4 {
			facts[i].Repeats.Statements = fitting(m, f.Repeats.Statements, room/4)
		}
	}
	a.Facts = fitting(m, facts, room)
	a.Truncated = len(a.Facts) < len(worthy)
	if len(a.Facts) == 0 && len(facts) > 0 { // the beginning of the best one is better than nothing
		best := facts[0]
		for length := room; length > 0 && len(a.Facts) == 0; length = length * 3 / 4 {
			a.Facts = fitting(m, []Fact{{
				ID: best.ID, Entity: shorten(best.Entity, length), Text: shorten(best.Text, length), ValidTo: best.ValidTo, InReplyTo: shorten(best.InReplyTo, length),
			}}, room)
		}
	}
	room = q.Budget - m.Size(a)
	for i, f := range a.Facts { // the replies that can be understood alone
		if f.InReplyTo == "" && worthy[i].turn != "" {
			f.InReplyTo = r.conversations().inReplyTo(worthy[i].fact)
			if more := m.Size(f) - m.Size(a.Facts[i]); more <= room {
				a.Facts[i], room = f, room-more
			}
		}
	}
	a.Entities = fitting(m, r.settings(len(a.Facts)), q.Budget-m.Size(a)-len(`,"entities":[]`))
	return a
}

// worthy moves the candidates that are worth reading to the front, and returns them. It leaves out those that match much less than
// the best fact of any time, and, once a fact answers the question, those that have nothing but a name in common with it.
func (r *ranking) worthy() []*candidate {
	if len(r.candidates) == 0 {
		return nil
	}
	best := r.candidates[0]
	matched := best.own
	if best.replies {
		matched.raise(&best.beside, 1)
	}
	least, answered := leastShare*best.score, !r.onlyNamed(best, best) && r.score(&matched) >= answeredShare
	for _, c := range r.outside {
		least = max(least, leastShare*r.score(&c.own))
	}
	var worthy, others []*candidate
	for _, c := range r.candidates {
		if c.score < least || r.onlyOfYear(c) || answered && r.onlyNamed(c, best) || r.strayReply(c, best) {
			others = append(others, c)
		} else {
			worthy = append(worthy, c)
		}
	}
	r.candidates = slices.Concat(worthy, others)
	return worthy
}

// strayReply reports whether a terse turn has only its speaker in common with a question to which more is known.
func (r *ranking) strayReply(c, best *candidate) bool {
	known := best.worded != cover{} || best.beside != cover{} || best.meaning > 0
	return known && c.turn != "" && c.terse() && c.worded == (cover{}) && r.onlyNamed(c, best)
}

// onlyOfYear reports whether a fact has nothing in common with a question of several words but a year, as in "the 2026 World Cup".
func (r *ranking) onlyOfYear(c *candidate) bool {
	last := len(r.terms) - 1 // a date is the last term
	if last < 2 || r.terms[last].date == nil {
		return false
	}
	d := r.terms[last].date
	return d.To.Equal(d.From.AddDate(1, 0, 0)) && slices.Max(c.own[:last]) < relatedWeight && c.beside == (cover{}) && c.meaning == 0
}

// onlyNamed reports whether a fact matches by nothing but its entities and loose associations.
// One about the other end of the best fact may be the next step of the answer, and does not count.
func (r *ranking) onlyNamed(c, best *candidate) bool {
	leadsOn := best.object != nil && slices.ContainsFunc(c.ends(), func(e *entity) bool {
		return slices.Contains(best.ends(), e) && r.standing(e).own == (cover{})
	})
	ofDate := slices.ContainsFunc(r.terms, func(t term) bool { return t.date != nil && t.date.coversFact(c.fact) > 0 })
	return slices.Max(c.worded[:]) < relatedWeight && c.beside == (cover{}) && c.meaning+c.besideMeaning == 0 && !leadsOn && !ofDate
}

// repeatsOf returns the statements of a fact besides the one that its own fields show.
func repeatsOf(f *fact) *Repeats {
	var dated, others []Statement
	shown := false
	for _, s := range slices.Backward(f.statements()) {
		repeat := Statement{timeText(s.From), timeText(s.To), s.Episode, s.Speaker, timeText(s.SaidAt)}
		switch ownDate := s.dated() && !s.From.Equal(f.From); {
		case !shown && s.Source == f.Source && !ownDate:
			shown = true
		case ownDate:
			dated = append(dated, repeat)
		case !s.foreign():
			others = append(others, repeat)
		}
	}
	if len(dated)+len(others) == 0 {
		return nil
	}
	return &Repeats{len(dated) + len(others), first(append(dated, first(others, maxAlso)...), maxRepeats)}
}

func (r *ranking) show(c *candidate) Fact {
	f := Fact{
		ID: c.handle(), Entity: c.subject.name, Text: c.sentence(), ValidFrom: timeText(c.From), ValidTo: timeText(c.To),
		Episode: c.Episode, Speaker: c.Speaker, SaidAt: timeText(c.SaidAt), Uncertain: r.uncertain(c.fact),
		Upcoming: r.upcoming(c.fact), Score: math.Ceil(100*float64(c.score/r.maxScore())) / 100, Repeats: repeatsOf(c.fact),
	}
	if !strings.HasPrefix(c.text, c.topic+": ") {
		f.Topic = c.topic
	}
	if c.terse() || c.replies && c.worded == (cover{}) {
		f.InReplyTo = r.conversations().inReplyTo(c.fact)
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
		s := Setting{Name: e.name, Type: e.kind, Aliases: first(e.aliases, maxAliases)}
		for _, c := range r.candidates[shown:] {
			needsTimes := r.when.open() && !c.has(r.now) || r.uncertain(c.fact) || r.upcoming(c.fact)
			if len(s.Also) < maxAlso && (c.subject == e || c.object == e) && c.form != asEntity && c.turn == "" && !needsTimes && !told[c] {
				s.Also = append(s.Also, shorten(c.sentence(), maxLine))
				told[c] = true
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
		found.raise(&c.own, 1)
		if r.score(&c.own) >= best {
			others++
		}
	}
	if others > 0 {
		notes = append(notes, fmt.Sprintf("facts of other times match as well (%d): pass history or as_of", others))
	}
	var unknown, guessed []string
	for i, t := range r.terms {
		if t.date != nil {
			if found[i] == 0 {
				notes = append(notes, "no fact is known of the time: "+t.word)
			}
		} else if found[i] == 0 && len(t.forms) == 0 {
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
