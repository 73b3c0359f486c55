package memory

import (
	"cmp"
	"math"
	"slices"

	"github.com/hivellm/nexus/graph"
)

// Bounds of the work for one question.
const (
	minDepth    = 32   // hits of a search
	maxDepth    = 4096 // when most of them do not hold at the time
	maxNamed    = 8    // entities found by their names alone
	maxExpanded = 6    // entities whose facts are read in one round
	maxBeside   = 24   // facts of such an entity that are read without a reason of their own
	maxScanned  = 5000 // its relationships, or those of a type, that are looked at
	rounds      = 3
)

// How much a match counts that is not in the fact's own words.
const (
	kindShare    = 0.8  // in the type of one of its entities
	sourceShare  = 0.5  // in its speaker, episode or start
	contextShare = 0.65 // in another fact of one of its entities; less if that has very many
	repeatShare  = 0.93 // what is left for each further fact of an entity
)

// candidate is a fact that may answer the question.
type candidate struct {
	*fact
	own     cover
	worded  cover // the part of own that is in its text, type or properties, and not in the names of its entities
	beside  cover // by its neighbours in an episode
	words   int
	meaning float32 // from 0 to 1
	score   float32
	// replies says that it answers a turn that matches, from whose meaning it has besideMeaning.
	replies       bool
	besideMeaning float32
}

// standing is how an entity relates to the question.
type standing struct {
	own      cover   // by its names and type
	context  cover   // by its facts
	share    float32 // of the context for its facts
	exact    float32 // the share of its name that the question has
	meaning  float32
	expanded bool
	listed   bool
}

// ranking finds and orders the facts for a question. The indexes give the first candidates; in each round, the entities of
// the best ones add their other facts, and pass on to them what they match. So "where does Ada's manager live" reaches the
// manager's town.
type ranking struct {
	*view
	*question
	when       Span
	filter     Filter
	types      map[graph.Type]*cover // those that match
	candidates []*candidate
	seen       map[factKey]*candidate // nil for one that does not hold at the time
	standings  map[*entity]*standing
	outside    []*candidate // facts that match, but at another time
	filtered   []*candidate // turns that do not pass the filter, though their replies may
	crowdedOut bool         // the hits of the words ended before enough of them had passed the filter
	compared   bool         // the memory has embeddings like that of the question
}

func newRanking(v *view, q *question, when Span, filter Filter) *ranking {
	return &ranking{
		view: v, question: q, when: when, filter: filter,
		types: map[graph.Type]*cover{}, seen: map[factKey]*candidate{}, standings: map[*entity]*standing{},
	}
}

// inquiry is what a ranking is for.
type inquiry struct {
	text      string
	embedding []float32
	// date was taken out of the text; nil for none.
	date *date
	// when and filter say which facts count.
	when   Span
	filter Filter
	// limit is the most facts that are asked for.
	limit int
}

// rank returns about depth or more facts, the best first.
func (v *view) rank(asked inquiry, depth int) *ranking {
	types := v.relationTypes()
	r := newRanking(v, v.understand(asked, types), asked.when, asked.filter)
	if v.err != nil {
		return r
	}
	for i := range r.terms {
		if r.terms[i].guess {
			r.guess(&r.terms[i])
		}
		if r.terms[i].date == nil && r.step() {
			r.associate(&r.terms[i])
		}
	}
	for t, words := range types {
		if c, _ := r.match(words); c != (cover{}) {
			r.types[t] = &c
		}
	}
	depth = max(depth, minDepth)
	r.byWords(depth)
	r.byMeaning(asked.embedding, depth)
	r.byTypes(depth)
	r.bySource(depth)
	for range rounds {
		r.order()
		r.expandBest(depth)
	}
	r.order()
	r.addNeighbours(depth)
	r.order()
	r.diversify()
	r.preferLater()
	return r
}

// about returns the facts of all times that match a text best.
func (v *view) about(text string) []*fact {
	facts := each(first(v.rank(inquiry{text: text}, 0).candidates, minDepth), func(c *candidate) *fact { return c.fact })
	return slices.DeleteFunc(facts, func(f *fact) bool { return f.form == asEntity })
}

func (r *ranking) standing(e *entity) *standing {
	s := r.standings[e]
	if s != nil {
		return s
	}
	degree := float64(r.g.Degree(e.id, graph.Both, nil))
	s = &standing{share: contextShare / float32(1+math.Log10(1+degree/50))}
	for _, name := range e.names() {
		if !r.step() {
			break
		}
		c, words := r.match(name)
		if c != (cover{}) && r.accentsDiffer(name) {
			s.own.raise(&c, guessedWeight)
		} else {
			s.own.raise(&c, 1)
		}
		var matched float32
		for _, share := range c {
			matched += share
		}
		s.exact = max(s.exact, min(1, matched/float32(max(words, 1))))
	}
	kind, _ := r.match(e.kind)
	s.own.raise(&kind, kindShare)
	r.standings[e] = s
	return s
}

// consider makes a fact a candidate. It returns nil for nil, and for one that does not hold at the time.
func (r *ranking) consider(f *fact) *candidate {
	if f == nil || !r.step() {
		return nil
	}
	c, seen := r.seen[f.key()]
	if seen {
		return c
	}
	if r.filter != (Filter{}) {
		if _, passes := r.filter.newest(f); !passes {
			r.seen[f.key()] = nil
			if f.turn != "" && len(r.filtered) < minDepth {
				r.filtered = append(r.filtered, r.assess(f))
			}
			return nil
		}
	}
	c = r.assess(f)
	r.bytes += f.bytes() + 2*itemBytes
	if !f.overlaps(r.when) {
		r.seen[f.key()] = nil
		if c.own != (cover{}) {
			r.outside = append(r.outside, c)
		}
		return nil
	}
	for _, e := range f.ends() {
		r.standing(e).context.raise(&c.own, 1)
	}
	r.seen[f.key()] = c
	r.candidates = append(r.candidates, c)
	return c
}

// assess compares a fact with the question.
func (r *ranking) assess(f *fact) *candidate {
	c := &candidate{fact: f}
	add := func(text string, share float32) int {
		found, words := r.match(text)
		c.own.raise(&found, share)
		return words
	}
	switch f.form {
	case asRelationship:
		if t, _ := r.g.Type(f.text); r.types[t] != nil {
			c.own = *r.types[t]
		}
		c.words = 4
	case asNode, asItem:
		c.words = add(f.text, 1) + add(f.topic, 1)
	}
	if len(f.properties) > 0 {
		add(f.properties.String(), 1)
	}
	c.worded = c.own
	for _, s := range f.statements() {
		add(s.Speaker, sourceShare)
		add(s.Episode, sourceShare)
	}
	if !f.From.IsZero() && !f.From.Equal(f.SaidAt) {
		add(f.From.Format("January 2006"), sourceShare)
	}
	for i := range r.terms {
		if d := r.terms[i].date; d != nil {
			c.own[i] = max(c.own[i], d.coversFact(f))
		}
	}
	for _, e := range f.ends() {
		named := &r.standing(e).own
		c.own.raise(named, 1)
		for i := range named {
			c.worded[i] *= 1 - named[i]
		}
	}
	return c
}

// order scores the candidates and sorts them.
func (r *ranking) order() {
	for _, c := range r.candidates {
		all := c.own
		meaning := max(c.meaning, c.besideMeaning)
		exact := float32(0)
		for _, e := range c.ends() {
			s := r.standing(e)
			all.raise(&s.context, s.share)
			meaning = max(meaning, s.share*s.meaning)
			exact = max(exact, s.exact)
		}
		for i := range all {
			all[i] += (1 - all[i]) * c.beside[i]
		}
		c.score = r.score(&all)*(1+0.1*exact+0.2/float32(4+c.words)) + meaning
		if c.own == (cover{}) && c.meaning == 0 && !c.replies || c.form == asEntity {
			c.score *= 0.8
		}
		if r.uncertain(c.fact) {
			c.score *= 0.7
		}
		if r.upcoming(c.fact) {
			c.score *= 0.95
		}
	}
	r.sort()
}

// maxScore is the highest score that order can give.
func (r *ranking) maxScore() (most float32) {
	if len(r.terms) > 0 || !r.compared {
		most = 1.15
	}
	if r.compared {
		most++
	}
	return most
}

// uncertain reports whether a fact without a start was said only after the time in question.
func (r *ranking) uncertain(f *fact) bool {
	return f.open() && r.when.endedBy(f.SaidAt) && r.when.endedBy(r.now)
}

// upcoming reports whether a fact has not begun yet, in a question about the present.
func (r *ranking) upcoming(f *fact) bool { return r.when == Span{From: r.now} && f.From.After(r.now) }

func (r *ranking) sort() {
	slices.SortStableFunc(r.candidates, func(a, b *candidate) int {
		if a.score != b.score {
			return cmp.Compare(b.score, a.score)
		}
		return b.SaidAt.Compare(a.SaidAt)
	})
}

// diversify lets other entities in between the facts of one.
func (r *ranking) diversify() {
	shown := map[*entity]int{}
	for _, c := range r.candidates {
		if c.form == asEntity && shown[c.subject] > 0 && len(c.properties) == 0 {
			c.score = 0
		}
		c.score *= float32(math.Pow(repeatShare, float64(min(shown[c.subject], 4))))
		shown[c.subject]++
	}
	r.candidates = slices.DeleteFunc(r.candidates, func(c *candidate) bool { return c.score == 0 })
	r.sort()
}
