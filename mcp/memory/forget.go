package memory

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/hivellm/nexus/api/refusal"
)

// Selection says what to forget: the facts that meet all conditions that are given. Entities alone go themselves too.
type Selection struct {
	// Entities selects their facts and those that mention them.
	Entities []string
	// Facts are ids or whole texts.
	Facts   []string
	Episode string
	// Said selects by the time of saying, Began by the start of validity.
	Said, Began Span
	Preview     bool
	// Limit bounds each list of the report.
	Limit int
}

func (s *Selection) narrows() bool { return len(s.Facts) > 0 || s.picksStatements() }

// picksStatements reports whether the selection is of statements instead of whole facts.
func (s *Selection) picksStatements() bool {
	return s.Episode != "" || !s.Said.open() || !s.Began.open()
}

// picks reports whether a statement of a fact meets the conditions of source and time.
func (s *Selection) picks(f *fact, said *statement, episode position) bool {
	unnamed := said.Episode == "" && f.turn.conversation() == episode // its name was erased with an entity
	within := func(s Span, t time.Time) bool { return s.open() || !t.IsZero() && s.has(t) }
	return (s.Episode == "" || said.Episode == s.Episode || unnamed) && within(s.Said, said.SaidAt) && within(s.Began, cmp.Or(said.From, f.From))
}

// Forgotten says what was erased, or with Preview what would be.
type Forgotten struct {
	Deleted
	Preview  bool     `json:"preview,omitempty"`
	Entities []string `json:"entities,omitempty"`
	Facts    []string `json:"facts,omitempty"`
	// Retracted counts the erased statements of facts that stay, because they were also said at another time.
	Retracted int `json:"statements_removed,omitempty"`
	// Unsourced counts facts that stay, without the speaker or episode that named a forgotten entity.
	Unsourced int `json:"sources_removed,omitempty"`
	// Kept may mean a forgotten entity, or something else.
	Kept    []string `json:"kept_but_may_mention,omitempty"`
	Omitted int      `json:"omitted,omitempty"`
}

// Forget erases facts of all times.
func (m Memory) Forget(ctx context.Context, s Selection) (report Forgotten, err error) {
	if len(s.Entities) == 0 && !s.narrows() {
		return report, refusal.New(refusal.BadRequest, "say what to forget: entities, facts, an episode, or from and to")
	}
	choose := func(p *plan) error {
		f := &forgetting{deletion: deletion{plan: p, limit: s.Limit}, revision: newRevision(p), Selection: s, episode: episodeKey(p.scope, s.Episode), wanted: map[string][]*fact{}}
		p.erases = true
		err := f.choose()
		report = f.told
		report.Deleted, report.Preview = f.finish(m), s.Preview
		erased := slices.DeleteFunc(slices.Clone(p.erased), func(f *fact) bool { return f.joined })
		report.Facts = each(first(erased, s.Limit), (*fact).cited)
		report.Omitted = len(erased) - len(report.Facts)
		return err
	}
	if s.Preview {
		err = m.read(func(v *view) error { return choose(newPlan(v)) })
	} else {
		err = m.write(ctx, choose)
	}
	report.Omitted += m.trim(s.Limit, &report.Entities, &report.Facts, &report.Kept)
	return report, err
}

type forgetting struct {
	deletion
	Selection
	revision *revision
	episode  position // the prefix of the turns of Episode
	told     Forgotten
	targets  []*entity
	mentions mentions
	wanted   map[string][]*fact // what each of Facts has selected, by textKey
}

func (f *forgetting) choose() error {
	if err := f.findTargets(); err != nil {
		return err
	}
	for _, text := range f.Facts {
		f.wanted[textKey(text)] = nil
	}
	candidates := f.allFacts()
	if byID := each(f.Facts, f.byHandle); len(byID) > 0 && !slices.Contains(byID, nil) {
		candidates = slices.Values(byID)
	}
	for candidate := range candidates {
		f.consider(candidate)
	}
	for _, text := range f.Facts {
		found := f.wanted[textKey(text)]
		if len(found) == 0 {
			f.lacks(func() Missing { return missingFact(text, f.about(text)) })
		} else if len(f.Entities) == 0 && slices.ContainsFunc(found, func(o *fact) bool { return o.subject != found[0].subject }) {
			return refusal.New(refusal.BadRequest, "Several entities have this fact: %q. Pass ids, or entities as well. Nothing was changed", each(first(found, maxSimilar), (*fact).cited))
		}
	}
	f.revision.apply()
	if f.Episode != "" && len(f.Facts)+len(f.Entities) == 0 && f.Said.open() && f.Began.open() {
		f.forgetOrigins()
		f.deleteTombstones(f.episode)
		f.traceless = true
	}
	if !f.narrows() {
		f.unsourceEntities()
		for _, e := range f.targets {
			f.eraseEntity(e)
			f.told.Entities = append(f.told.Entities, shorten(e.name, maxLine))
		}
	}
	return nil
}

func (f *forgetting) findTargets() error {
	f.mentions = newMentions()
	for _, name := range f.Entities {
		found := f.called(name)
		switch {
		case len(found) == 0:
			f.lacks(func() Missing { return f.missing(name) })
			f.mentions.addName(name, perhaps)
		case len(found) > 1 && found[0].name != name:
			return ambiguous(name, found)
		}
		for _, e := range found {
			if !slices.Contains(f.targets, e) {
				f.targets = append(f.targets, e)
				for _, own := range e.names() {
					f.mentions.addName(own, surely)
				}
			}
		}
	}
	if len(f.targets) == 0 {
		return nil
	}
	var namesakes []string
	for id := range f.nodes(labelEntity) {
		if e := f.entity(id); !slices.Contains(f.targets, e) {
			for _, name := range e.names() {
				if f.mentions.in(name) != never {
					namesakes = append(namesakes, name)
					for _, t := range f.targets {
						if t.kind == "" || e.kind == "" || typeKey(t.kind) == typeKey(e.kind) {
							f.mentions.share(name, t.names())
						}
					}
				}
			}
			if !f.narrows() && f.mentions.wholeIn(strings.Join(e.names(), "; ")+"; "+f.extras(e).String()) {
				f.told.Kept = append(f.told.Kept, "the entity "+shorten(e.name, maxLine))
			}
		}
	}
	for _, name := range namesakes {
		f.mentions.addNamesake(name)
	}
	return nil
}

func (f *forgetting) consider(c *fact) {
	if f.picksStatements() && !slices.ContainsFunc(c.statements(), func(s *statement) bool { return f.picks(c, s, f.episode) }) {
		return
	}
	key, named := f.naming(c)
	if len(f.Facts) > 0 && !named {
		return
	}
	certainty := surely
	if len(f.Entities) > 0 && !slices.Contains(f.targets, c.subject) && !slices.Contains(f.targets, c.object) {
		certainty = f.mentions.inFact(c)
	}
	switch certainty {
	case surely:
		if f.forget(c); named {
			f.wanted[key] = append(f.wanted[key], c)
		}
		return
	case perhaps:
		f.told.Kept = append(f.told.Kept, c.cited())
	}
	if !f.narrows() {
		f.unsource(c, certainty == never)
	}
}

// forget erases a fact, or those of its statements that are selected.
func (f *forgetting) forget(c *fact) {
	if !f.picksStatements() {
		f.erase(c)
		return
	}
	f.peek(c.subject, c.identity())
	c = f.known[c.key()]
	picked := slices.DeleteFunc(slices.Clone(c.statements()), func(s *statement) bool { return !f.picks(c, s, f.episode) })
	for _, s := range picked {
		f.revision.retract(c, s)
	}
	if len(picked) < len(c.statements()) {
		f.told.Retracted += len(picked)
	}
}

// unsource removes the names of forgotten entities from the sources of a fact that stays. With tell, it reports doubtful ones.
func (f *forgetting) unsource(c *fact, tell bool) {
	sources := []*string{&c.Speaker, &c.Episode}
	for _, s := range c.statements() {
		sources = append(sources, &s.Speaker, &s.Episode)
	}
	for _, source := range sources {
		switch found := f.mentions.inSource(*source); {
		case found == surely:
			f.change(c)
			*source, f.told.Unsourced = "", len(f.changed)
		case found == perhaps && tell:
			f.told.Kept, tell = append(f.told.Kept, c.cited()+" (from "+shorten(*source, maxLine)+")"), false
		}
	}
}

// unsourceEntities removes the names of forgotten entities from propertyEpisodes.
func (f *forgetting) unsourceEntities() {
	for id := range f.nodes(labelEntity) {
		for _, episode := range textsOf(f.property(id, propertyEpisodes)) {
			if f.mentions.inSource(episode) == surely {
				r := f.record(f.entity(id))
				r.erasedEpisodes, r.newEpisodes = append(r.erasedEpisodes, episode), []string{""}
			}
		}
	}
}

// naming returns the one of Facts that names a fact.
func (f *forgetting) naming(c *fact) (key string, found bool) {
	if len(f.wanted) == 0 {
		return "", false
	}
	bare := fact{subject: c.subject, object: c.object, text: c.text}
	for _, name := range []string{c.handle(), c.sentence(), bare.sentence(), c.line()} {
		if _, found := f.wanted[textKey(name)]; found {
			return textKey(name), true
		}
	}
	return "", false
}
