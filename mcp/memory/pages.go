package memory

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// Shown is an entity as the public memory server shows it.
type Shown struct {
	Name         string     `json:"name"`
	Type         string     `json:"entityType"`
	Observations []string   `json:"observations"`
	Aliases      []string   `json:"aliases,omitempty"`
	Properties   Properties `json:"properties,omitempty"`
}

// Link is a relation as the public memory server shows it.
type Link struct {
	From       string     `json:"from"`
	To         string     `json:"to"`
	Type       string     `json:"relationType"`
	Properties Properties `json:"properties,omitempty"`
	// Merged says that a write found the relation, and set its properties.
	Merged bool `json:"merged,omitempty"`
}

func linkOf(f *fact) Link {
	return Link{From: f.subject.name, To: f.object.name, Type: f.text, Properties: brief(f.allProperties())}
}

// maxShownValue is the most bytes of a property that are shown. Longer ones are mostly embeddings.
const maxShownValue = 1000

func brief(p Properties) Properties {
	p = maps.Clone(p)
	for name, v := range p {
		if value.EncodedLen(v) > maxShownValue {
			if v.Kind() == value.KindList { // its text would be as long as the whole list
				v = value.List(first(v.List(), maxLine))
			}
			p[name] = value.String(shorten(TextOf(v), maxLine))
		}
	}
	return p
}

// Paging chooses a page.
type Paging struct {
	// Cursor is Next of the page before; "" for the first.
	Cursor string
	// Limit bounds the entities, Budget the size of the page.
	Limit, Budget int
}

// Page is entities with the observations and all relations that hold now.
type Page struct {
	Entities  []Shown   `json:"entities"`
	Relations []Link    `json:"relations"`
	NotFound  []Missing `json:"not_found,omitempty"`
	Note      string    `json:"note,omitempty"`
	Truncated bool      `json:"truncated,omitempty"`
	Next      string    `json:"next_cursor,omitempty"`
	More      string    `json:"more,omitempty"`
}

// Read returns a page of all entities.
func (m Memory) Read(paging Paging) (Page, error) {
	return m.page(paging, func(p *pager) {
		for id := range p.nodes(labelEntity) {
			if int(id) >= p.start && !p.add(int(id), p.entity(id)) {
				return
			}
		}
	})
}

// Open returns a page of the entities with these names or aliases.
func (m Memory) Open(names []string, paging Paging) (Page, error) {
	return m.page(paging, func(p *pager) {
		var entities []*entity
		for _, name := range names {
			found := p.called(name)
			entities = append(entities, found...)
			if len(found) == 0 && len(p.NotFound) < maxCandidates {
				p.NotFound = append(p.NotFound, p.missing(name))
			}
		}
		p.NotFound = fitting(m, p.NotFound, p.room/4)
		p.room -= m.Size(p.NotFound)
		p.addAll(entities)
	})
}

// pager fills a page.
type pager struct {
	*view
	Page
	size        func(any) int
	limit, room int
	start, skip int // the cursor: the position of an entity, and how many of its facts were shown
	shown       map[factKey]bool
	// relevance orders the facts of an entity, the highest first; nil keeps their order.
	relevance func(*fact) float32
}

// frameBytes is the room for what a page has besides its lists' items.
const frameBytes = 300

func (m Memory) page(paging Paging, fill func(*pager)) (page Page, err error) {
	var start, skip int
	if _, err := fmt.Sscanf(cmp.Or(paging.Cursor, "0-0"), "%d-%d", &start, &skip); err != nil || start < 0 || skip < 0 {
		return page, apierror.New(apierror.BadRequest, "cursor must be the next_cursor of the page before")
	}
	err = m.read(func(v *view) error {
		p := &pager{view: v, size: m.Size, limit: paging.Limit, room: paging.Budget - frameBytes, start: start, skip: skip, shown: map[factKey]bool{}}
		p.Entities = []Shown{}
		p.Relations = []Link{}
		fill(p)
		page = p.Page
		return nil
	})
	return page, err
}

func (p *pager) addAll(entities []*entity) {
	seen := map[*entity]bool{}
	for i, e := range entities {
		if !seen[e] && !e.mentioned && i >= p.start && !p.add(i, e) {
			return
		}
		seen[e] = true
	}
}

// add adds an entity whole, and reports whether the page takes more. Only one that is larger than a page is split.
func (p *pager) add(position int, e *entity) bool {
	facts := p.ordered(p.facts(e))
	at := 0
	if position == p.start {
		at = min(p.skip, len(facts))
	}
	alone := len(p.Entities)+len(p.Relations) == 0
	before := len(p.Relations)
	shown := Shown{Name: e.name, Type: e.kind, Observations: []string{}, Aliases: e.aliases, Properties: brief(p.extras(e))}
	if alone && p.size(shown) > p.room/2 {
		shown = Shown{Name: p.cut(e.name, p.room/4), Type: p.cut(e.kind, p.room/8), Observations: []string{}}
	}
	p.room -= p.size(shown) + 1
	for at < len(facts) && p.addFact(&shown, facts[at], alone && len(shown.Observations)+len(p.Relations) == 0) {
		at++
	}
	if !alone && (at < len(facts) || p.room < 0 || len(p.Entities) == p.limit) {
		p.Relations = p.Relations[:before]
		return p.stop(position, 0, "there is more")
	}
	if !e.mentioned {
		p.Entities = append(p.Entities, shown)
	}
	return at == len(facts) || p.stop(position, at, "this entity has more")
}

// ordered sorts facts by relevance, so that the first page of a large entity has those that match.
func (p *pager) ordered(facts []*fact) []*fact {
	if p.relevance != nil {
		scores := map[*fact]float32{}
		for _, f := range facts {
			if p.step() {
				scores[f] = p.relevance(f)
			}
		}
		slices.SortStableFunc(facts, func(a, b *fact) int { return cmp.Compare(scores[b], scores[a]) })
	}
	return facts
}

// addFact reports whether the page had room for a fact. With force, its texts are cut to fit.
func (p *pager) addFact(to *Shown, f *fact, force bool) bool {
	switch {
	case !f.has(p.now):
	case f.object == nil:
		if force && p.size(f.text) >= p.room {
			f.text = p.cut(f.text, p.room)
		}
		p.room -= p.size(f.text) + 1
		if p.room < 0 {
			return false
		}
		to.Observations = append(to.Observations, f.text)
	case !p.shown[f.key()]:
		link := linkOf(f)
		if force && p.size(link) >= p.room {
			link = Link{From: p.cut(link.From, p.room/4), To: p.cut(link.To, p.room/4), Type: p.cut(link.Type, p.room/4)}
		}
		p.room -= p.size(link) + 1
		if p.room < 0 {
			return false
		}
		p.Relations, p.shown[f.key()] = append(p.Relations, link), true
	}
	return true
}

// cut shortens a text until it takes less than some room, and says so on the page.
func (p *pager) cut(text string, room int) string {
	p.Truncated = true
	p.More = "long values are cut: raise max_characters. "
	for length := room; length > 0 && p.size(text) >= room; length = length * 9 / 10 {
		text = shorten(text, length)
	}
	return text
}

func (p *pager) stop(position, facts int, why string) bool {
	p.Truncated, p.Next = true, fmt.Sprintf("%d-%d", position, facts)
	p.More += why + ": call again with cursor set to next_cursor"
	return false
}
