package memory

import (
	"cmp"
	"fmt"
	"hash/crc32"
	"maps"
	"slices"
	"strings"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph/value"
)

// A name in the facts of other entities may mean a forgotten entity or something else, so the caller decides about each.

// maxAskedBytes is the room for the mentions in an error.
const maxAskedBytes = 3000

// ask returns the undecided mentions: in the report of a preview, or else in an error.
func (f *forgetting) ask(m Memory) (Forgotten, error) {
	all := f.told.Undecided
	question := fmt.Sprintf(`Facts of other entities contain a name or alias of %q: %d in all. Call again with "mentions": "all" to erase them too, `+
		`with "mentions": "none" to keep them, or with the ids of those to erase in "mention_ids"`, namesOf(first(f.targets, maxSimilar)), len(all))
	if m.Preview {
		return Forgotten{Preview: true, Undecided: all, Note: question + `. If some are omitted, pass as "offset" how many you have read`}, nil
	}
	shown := fitting(m, first(all, f.Limit), maxAskedBytes)
	if len(shown) < len(all) {
		question += `. To see more of them, pass "preview": true with a higher "limit" or an "offset"`
	}
	return Forgotten{}, apierror.New(apierror.BadRequest, "%s. Nothing was changed.\n%s", question, strings.Join(each(shown, withoutLineEnds.Replace), "\n"))
}

// withoutLineEnds keeps a text from looking like several entries of a list.
var withoutLineEnds = strings.NewReplacer("\n", `\n`, "\r", `\r`)

// considerEntity treats the fields of another entity like its facts, if the tools have written them. It lists one that has a name elsewhere.
func (f *forgetting) considerEntity(e *entity) {
	stays := slices.ContainsFunc(slices.Concat(e.names(), textsOf(f.property(e.id, propertyEpisodes)), []string{e.kind}), f.mentions.in)
	if !f.property(e.id, propertyMerged).IsNull() {
		stays = stays || slices.ContainsFunc(f.membersOf(e), func(m *member) bool { return f.mentions.in(m.Type) })
	}
	extras := f.extras(e)
	for _, name := range slices.Sorted(maps.Keys(extras)) {
		text := name + ": " + strings.Join(textsOf(extras[name]), "\x00")
		mentioned, partly := f.mentions.find(text)
		if !mentioned && !partly && !f.unknown.in(text) {
			continue
		}
		id := fmt.Sprintf("p%d-%x", e.id, crc32.ChecksumIEEE([]byte(text))) // a value that is written after the list has another id
		line := fmt.Sprintf("[%s] %s: %s", id, shorten(e.name, maxLine), cmp.Or(f.mentions.excerpt(text), shorten(name, maxLine)))
		_, listed := f.chosen[id]
		switch {
		case f.isMarked(e) && !f.finder().wrote(e, name):
			stays = stays || mentioned
		case mentioned && !f.Mentions.Made:
			f.told.Undecided = append(f.told.Undecided, line)
		case (listed || mentioned && f.Mentions.All) && f.finder().wrote(e, name):
			f.record(e).erasedFields = append(f.record(e).erasedFields, name)
			f.chosen[id], f.record(e).set[name], f.told.Fields = true, value.Null, append(f.told.Fields, line)
			list := f.membersOf(e)
			for _, m := range list {
				delete(m.Values, name)
				delete(m.Properties, name)
			}
			f.setMembers(e, list)
		default:
			f.told.MayMention = append(f.told.MayMention, line)
		}
	}
	if stays {
		f.told.MayMention = append(f.told.MayMention, "the entity "+shorten(e.name, maxLine))
	}
}

// considerMention reports whether a fact of other entities is to be erased. From one that stays, it removes the sources that are to go.
func (f *forgetting) considerMention(c *fact) bool {
	text := c.content()
	_, listed := f.chosen[c.handle()]
	inText, partly := f.mentions.find(text)
	hasSources := !f.narrows() && !c.added.external
	var certain, doubtful []*string
	if hasSources {
		certain, doubtful = f.sourcesWithNames(c, func(source string) bool { return f.mentions.in(source) || listed && f.unknown.in(source) })
	}
	line := c.cited()
	losesOnlySource := !inText && slices.ContainsFunc(doubtful, func(source *string) bool { return f.mentions.in(*source) })
	if inText && !f.mentions.in(strings.TrimPrefix(c.line(), c.subject.name)) {
		line = shorten(line, maxLine/2) + " (has: " + f.mentions.excerpt(text) + ")"
	} else if losesOnlySource {
		line += fmt.Sprintf(" (the fact would stay, and lose only its source %q)", shorten(*doubtful[0], maxLine))
	}
	mentioned := inText || len(doubtful) > 0
	resembles := mentioned || partly || f.unknown.in(text) || hasSources && f.unknown.in(c.sources())
	if listed && resembles {
		f.chosen[c.handle()] = true
	}
	switch chosen := listed || mentioned && f.Mentions.All; {
	case mentioned && !f.Mentions.Made:
		f.told.Undecided = append(f.told.Undecided, line)
		f.bytes += itemBytes
		return false
	case chosen && !losesOnlySource && (inText || !mentioned || f.unknown.in(text)):
		return true
	case chosen:
		certain = append(certain, doubtful...)
	case resembles, f.mentions.in(c.added.properties.withoutEmbeddings().String()):
		f.told.MayMention = append(f.told.MayMention, c.cited())
		f.bytes += itemBytes
	}
	hadEpisode := c.Episode != ""
	for _, source := range certain {
		f.change(c)
		f.erasedEpisodes[*source] = true
		*source, f.told.Unsourced = "", len(f.changed)
	}
	if c.turn != "" && hadEpisode && c.Episode == "" {
		for _, s := range c.statements() {
			s.Episode = cmp.Or(s.Episode, erasedEpisode)
		}
		c.Episode = erasedEpisode
	}
	return false
}

// sourcesWithNames returns the speakers of a fact that are forgotten entities, and its other sources that contain one of their names.
func (f *forgetting) sourcesWithNames(c *fact, hasName func(string) bool) (certain, doubtful []*string) {
	sources := []*Source{&c.Source}
	for _, s := range c.statements() {
		sources = append(sources, &s.Source)
	}
	for _, s := range sources {
		if s.Episode != erasedEpisode && hasName(s.Episode) {
			doubtful = append(doubtful, &s.Episode)
		}
		if !hasName(s.Speaker) {
			continue
		}
		if found := f.called(s.Speaker); len(found) == 1 && slices.Contains(f.targets, found[0]) {
			certain = append(certain, &s.Speaker)
		} else {
			doubtful = append(doubtful, &s.Speaker)
		}
	}
	return certain, doubtful
}

// sources returns the speakers and episodes of a fact's statements, each after a character that ends a name.
func (f *fact) sources() string {
	return strings.Join(each(f.statements(), func(s *statement) string { return "\x00" + s.Speaker + "\x00" + s.Episode }), "")
}

// content returns all that a fact says, without the names of its entities and an application's properties.
func (f *fact) content() string {
	texts := []string{f.text, f.topic}
	for _, name := range slices.Sorted(maps.Keys(f.properties)) {
		texts = append(append(texts, name), textsOf(f.properties[name])...)
	}
	return strings.Join(texts, "\x00")
}
