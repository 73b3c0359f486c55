package memory

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/hivellm/nexus/api/apierror"
)

// Selection says what to forget: the facts that meet all conditions that are given. Entities alone go themselves too.
type Selection struct {
	// Entities selects their facts, and those mentions that the caller has chosen.
	Entities []string
	// Mentions decides about the facts of other entities that contain a name of Entities.
	Mentions Choice
	// Facts are ids or whole texts.
	Facts   []string
	Episode string
	// Said selects by the time of saying, Began by the start of validity.
	Said, Began Span
	// Limit bounds each list of the report.
	Limit int
}

// Choice picks some facts of a list. The zero value has not decided.
type Choice struct {
	Made, All bool
	IDs       []string
}

func (s *Selection) narrows() bool { return len(s.Facts) > 0 || s.picksStatements() }

// picksStatements reports whether the selection is of statements instead of whole facts.
func (s *Selection) picksStatements() bool {
	return s.Episode != "" || !s.Said.open() || !s.Began.open()
}

// erasedEpisode replaces the name of a turn's episode that contained a forgotten name. The turn stays in that episode.
const erasedEpisode = "(erased)"

// checkEpisode refuses erasedEpisode, which stands for many conversations.
func checkEpisode(name string) error {
	if name == erasedEpisode {
		return apierror.New(apierror.BadRequest, "%s is no episode, but stands for each one whose name was forgotten. Pass the episode's former name, or to forget the ids of facts. Nothing was changed", name)
	}
	return nil
}

// picks reports whether a statement of a fact meets the conditions of source and time.
func (s *Selection) picks(f *fact, said *statement, episode position) bool {
	unnamed := (said.Episode == "" || said.Episode == erasedEpisode) && f.turn.conversation() == episode // its name was erased with an entity
	within := func(s Span, t time.Time) bool { return s.open() || !t.IsZero() && s.has(t) }
	return (s.Episode == "" || said.Episode == s.Episode || unnamed) && within(s.Said, said.SaidAt) && within(s.Began, cmp.Or(said.From, f.From))
}

// Forgotten says what was erased, or in a preview what would be.
type Forgotten struct {
	Deleted
	Preview  bool     `json:"preview,omitempty"`
	Entities []string `json:"entities,omitempty"`
	Facts    []string `json:"facts,omitempty"`
	// Fields are the properties of other entities that were chosen as mentions.
	Fields []string `json:"fields,omitempty"`
	// Changed has the facts that stay with other values or times, as they were and as they are.
	Changed []string `json:"facts_changed,omitempty"`
	// Retracted counts the erased statements of facts that stay, because they were also said at another time.
	Retracted int `json:"statements_removed,omitempty"`
	// Unsourced counts facts that stay, without the speaker or episode that named a forgotten entity.
	Unsourced int `json:"sources_removed,omitempty"`
	// Undecided has the mentions about which the caller must decide before anything is erased. Only a preview has it.
	Undecided []string `json:"undecided_mentions,omitempty"`
	Note      string   `json:"note,omitempty"`
	// MayMention stays, and has a name of a forgotten entity or a part of one.
	MayMention []string `json:"kept_but_may_mention,omitempty"`
	Omitted    int      `json:"omitted,omitempty"`
}

// Forget erases facts of all times.
func (m Memory) Forget(ctx context.Context, s Selection) (report Forgotten, err error) {
	if len(s.Entities) == 0 && !s.narrows() {
		return report, apierror.New(apierror.BadRequest, "say what to forget: entities, facts, an episode, or from and to")
	}
	if err := checkEpisode(s.Episode); err != nil {
		return report, err
	}
	err = m.write(ctx, func(p *plan) error {
		f := &forgetting{deletion: deletion{plan: p, limit: s.Limit}, revision: newRevision(p), Selection: s, episode: episodeKey(p.scope, s.Episode), wanted: map[string][]*fact{}}
		p.erases = true
		if err := f.choose(); err != nil {
			return err
		}
		if len(f.told.Undecided) > 0 {
			report, err = f.ask(m)
			return err
		}
		report = f.told
		if !f.unknown.names.isEmpty() && len(report.MayMention) > 0 {
			report.Note = `What has a name that is no entity's is erased only by its id in "mention_ids"`
		}
		report.Deleted, report.Preview = f.finish(m), m.Preview
		erased := slices.DeleteFunc(slices.Clone(p.erased), func(c *fact) bool { return c.joined && !f.revision.retractsFrom(c) })
		for _, c := range erased {
			if c.joined {
				report.Counts.count(c)
			}
		}
		report.Facts = each(first(erased, m.Offset+s.Limit), (*fact).cited)
		report.Omitted = len(erased) - len(report.Facts)
		return nil
	})
	report.Omitted += m.trim(s.Limit, &report.Entities, &report.Facts, &report.Changed, &report.Fields, &report.Undecided, &report.MayMention)
	return report, err
}

type forgetting struct {
	deletion
	Selection
	revision       *revision
	episode        position // the prefix of the turns of Episode
	told           Forgotten
	targets        []*entity
	mentions       mentions           // of the targets' names
	unknown        mentions           // of the names that no entity has
	chosen         map[string]bool    // the ids of Mentions; true once one has turned out to be a mention
	erasedEpisodes map[string]bool    // the names of episodes that were removed from facts
	wanted         map[string][]*fact // what each of Facts has selected
}

func (f *forgetting) choose() error {
	f.chosen = map[string]bool{}
	f.erasedEpisodes = map[string]bool{}
	for _, id := range f.Mentions.IDs {
		f.chosen[id] = false
	}
	if err := f.findTargets(); err != nil {
		return err
	}
	for _, text := range f.Facts {
		f.wanted[text] = nil
	}
	candidates := f.allFacts()
	isWord := func(id string) bool { return f.frequency(id, len(wordFields)) > 0 } // so it may be the text of another fact
	if byID := each(f.Facts, f.byHandle); len(byID) > 0 && !slices.Contains(byID, nil) && !slices.ContainsFunc(f.Facts, isWord) {
		candidates = slices.Values(byID)
	} else if err := f.checkOrphans(); err != nil {
		return err
	}
	for candidate := range candidates {
		f.consider(candidate)
	}
	for _, id := range f.Mentions.IDs {
		if !f.chosen[id] {
			return apierror.New(apierror.BadRequest, "mention_ids has %q, which is not the id of a selected fact with one of the names. Pass ids such as f12 from the list of mentions. Nothing was changed", shorten(id, maxLine))
		}
	}
	for _, text := range f.Facts {
		found := f.wanted[text]
		if len(found) == 0 {
			f.lacks(func() Missing { return missingFact(text, f.about(text)) })
		} else if len(found) > 1 && f.byHandle(text) != nil {
			return apierror.New(apierror.BadRequest, "%q is an id and a text. Pass the one that you mean as it stands here: %q. Nothing was changed", text, each(first(found, maxSimilar), (*fact).line))
		} else if len(f.Entities) == 0 && slices.ContainsFunc(found, func(o *fact) bool { return o.subject != found[0].subject }) {
			return apierror.New(apierror.BadRequest, "Several entities have this fact: %q. Pass their ids instead of the text, or entities as well. Nothing was changed", each(first(found, maxSimilar), (*fact).cited))
		}
	}
	for _, o := range f.revision.apply() {
		if o.before != nil && o.updated() {
			f.told.Changed = append(f.told.Changed, fmt.Sprintf("%s (from %q to %q) becomes %s (from %q to %q)",
				o.before.cited(), timeText(o.before.From), timeText(o.before.To), o.line(), timeText(o.From), timeText(o.To)))
		}
	}
	for _, c := range f.erased {
		if c.joined {
			f.told.Changed = append(f.told.Changed, c.cited()+" loses its id, and its remaining statements join another period of the same fact")
		}
	}
	if f.Episode != "" && len(f.Facts)+len(f.Entities) == 0 && f.Said.open() && f.Began.open() {
		f.forgetOrigins()
		f.deleteTombstones(f.episode)
		f.traceless = true
	}
	if !f.narrows() {
		f.unsourceEntities()
		for _, e := range f.targets {
			f.forgetEntity(e)
		}
	}
	return nil
}

func (f *forgetting) forgetEntity(e *entity) {
	if f.removeEntity(e) {
		f.told.Entities = append(f.told.Entities, shorten(e.name, maxLine))
		return
	}
	for _, name := range f.record(e).erasedFields {
		f.told.Fields = append(f.told.Fields, shorten(e.name, maxLine)+": "+shorten(name, maxLine))
	}
}

func (f *forgetting) findTargets() error {
	f.mentions.step, f.unknown.step = f.step, f.step
	for _, name := range f.Entities {
		if !f.checkpoint() {
			return f.err
		}
		switch found := f.called(name); {
		case len(found) == 0:
			f.lacks(func() Missing { return f.missing(name) })
			f.unknown.add(name)
		case len(found) > 1:
			return ambiguous(name, found)
		case !slices.Contains(f.targets, found[0]):
			f.targets = append(f.targets, found[0])
			for _, own := range found[0].names() {
				f.mentions.add(own)
			}
		}
	}
	if len(f.Entities) == 0 || f.narrows() {
		return nil
	}
	for id := range f.nodes(labelEntity) {
		if e := f.entity(id); !slices.Contains(f.targets, e) {
			f.considerEntity(e)
		}
	}
	return nil
}

func (f *forgetting) consider(c *fact) {
	if f.picksStatements() && !slices.ContainsFunc(c.statements(), func(s *statement) bool { return f.picks(c, s, f.episode) }) {
		return
	}
	keys := f.naming(c)
	if len(f.Facts) > 0 && len(keys) == 0 {
		return
	}
	own := len(f.Entities) == 0 || slices.Contains(f.targets, c.subject) || slices.Contains(f.targets, c.object)
	if !own && !f.considerMention(c) {
		return
	}
	f.forget(c)
	for _, key := range keys {
		f.wanted[key] = append(f.wanted[key], c)
	}
}

// forget erases a fact, or those of its statements that are selected.
func (f *forgetting) forget(c *fact) {
	if !f.picksStatements() || c.added.external {
		f.remove(c)
		return
	}
	f.peek(c.subject, c.identity())
	c = f.known[c.key()]
	if f.err != nil {
		return
	}
	picked := slices.DeleteFunc(slices.Clone(c.statements()), func(s *statement) bool { return !f.picks(c, s, f.episode) })
	for _, s := range picked {
		f.revision.retract(c, s)
	}
	if len(picked) < len(c.statements()) {
		f.told.Retracted += len(picked)
	}
}

// unsourceEntities removes from propertyEpisodes the names that facts have lost, and with Mentions.All each that contains a name.
func (f *forgetting) unsourceEntities() {
	for id := range f.nodes(labelEntity) {
		for _, episode := range textsOf(f.property(id, propertyEpisodes)) {
			if f.erasedEpisodes[episode] && episode != "" || f.Mentions.All && f.mentions.in(episode) {
				r := f.record(f.entity(id))
				r.erasedEpisodes = append(r.erasedEpisodes, episode)
				r.newEpisodes = []string{""}
			}
		}
	}
}

// naming returns all of Facts that name a fact.
func (f *forgetting) naming(c *fact) (keys []string) {
	if len(f.wanted) == 0 {
		return nil
	}
	bare := fact{subject: c.subject, object: c.object, text: c.text}
	for _, name := range []string{c.handle(), c.sentence(), bare.sentence(), c.wholeLine()} {
		if _, found := f.wanted[name]; found && !slices.Contains(keys, name) {
			keys = append(keys, name)
		}
	}
	return keys
}
