package memory

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/hivellm/nexus/graph/fulltext"
	"github.com/hivellm/nexus/mcp/memory/internal/dates"
	"github.com/hivellm/nexus/mcp/memory/lexicon"
)

// certainty is how sure it is that a text means an entity.
type certainty uint8

const (
	never certainty = iota
	perhaps
	surely
)

// mentions recognises some entities in texts. A whole name or alias that stands by itself counts surely. A part of one, or one with
// an ending, with other accents or within a longer word, counts perhaps.
type mentions struct {
	names map[string][]spelling // by the keys of their first words, the longest first
	parts map[string]bool       // the keys of the words of names
	roots map[string]bool       // and their roots
	// joined has the keys of neighbouring words in other entities' names that contain one which is looked for.
	joined map[[2]string]bool
	// inner are the words of names in scripts without capitals, many of which attach particles on either side.
	inner []string
	// about are the names of the entities of whose fact the text is a part.
	about [][]token
}

func newMentions() mentions {
	return mentions{names: map[string][]spelling{}, parts: map[string]bool{}, roots: map[string]bool{}, joined: map[[2]string]bool{}}
}

// spelling is one way to write a name.
type spelling struct {
	words     []token
	legalForm string
	means     certainty
	// common is a single word that is also an ordinary one, so a capital at the start of a sentence does not make it a name.
	// calendar is a month or weekday, which always has a capital.
	common, calendar bool
	// shared is a single word that is also in the name of another entity which may be of the same type.
	shared bool
}

// addName adds a name that is looked for, with its parts.
func (m *mentions) addName(name string, means certainty) {
	m.add(name, means)
	words := tokensOf(name)
	for _, t := range words {
		distinct := capitalised(t.written) && len(t.key) > 2 && !titles[t.key] && !legalForms[t.key]
		if unicode.IsLetter(t.initial()) && !t.uncased() && (distinct || len(words) == 1) {
			m.parts[t.key] = true
			m.roots[t.root()] = true
		}
	}
	fields := strings.Fields(spaced(name))
	for _, field := range fields {
		if (token{written: field}).uncased() && (len(fields) == 1 || utf8.RuneCountInString(field) > 1) {
			m.inner = append(m.inner, unpointed(field))
		}
	}
}

// unpointed folds a text, and also drops the marks that Arabic and Hebrew mostly leave out.
func unpointed(text string) string {
	return strings.Map(func(r rune) rune {
		if r >= 0x590 && r <= 0x6ff && unicode.IsMark(r) {
			return -1
		}
		return r
	}, fulltext.Fold(text))
}

// addNamesake adds the name of another entity, so that Ada Smith is no mention of Ada.
func (m *mentions) addNamesake(name string) {
	if words := tokensOf(name); len(words) == 1 || m.wholeIn(name) { // a single word may also be an inflected form
		for i := 1; i < len(words); i++ { // texts drop titles and last parts: Mary Ann Lee for Dr. Mary Ann Lee
			if before := words[i-1].key; !titles[before] && (!stopWords[before] || before != "the" && capitalised(words[i-1].written)) {
				m.joined[[2]string{before, words[i].key}] = true
			}
		}
		m.add(name, perhaps)
	} else {
		m.add(name, never)
	}
}

// share notes those of an entity's names that are one word, and a part of another entity's name.
func (m *mentions) share(other string, own []string) {
	for _, t := range tokensOf(other) {
		isOwn := slices.ContainsFunc(own, func(name string) bool { return sameName(name, t.written) })
		for i, s := range m.names[t.key] {
			m.names[t.key][i].shared = s.shared || isOwn && len(s.words) == 1
		}
	}
}

// inFact is like in for a fact of other entities, in which a part of their names may mean themselves.
func (m mentions) inFact(f *fact) certainty {
	for _, e := range f.ends() {
		m.about = append(m.about, each(e.names(), tokensOf)...)
	}
	return m.in(f.text + "; " + f.topic + "; " + f.properties.String())
}

// partOf reports whether the name stands anywhere in another one.
func (s spelling) partOf(name []token) bool {
	for at := range name {
		if s.spells(name[at:]) {
			return true
		}
	}
	return false
}

// wholeIn reports whether a text has all words of a name that is looked for, whatever they mean there.
func (m *mentions) wholeIn(text string) bool {
	words := tokensOf(text)
	for at, t := range words {
		if slices.ContainsFunc(m.names[t.key], func(s spelling) bool { return s.means == surely && s.resembles(words[at:]) }) {
			return true
		}
	}
	return false
}

func (m *mentions) add(name string, means certainty) {
	name, form := cutLegalForm(name)
	if means != surely { // the legal form may be all that tells it from the name that is looked for
		name, form = name+" "+form, ""
	}
	s := spelling{words: tokensOf(name), legalForm: form, means: means}
	if len(s.words) == 0 {
		return
	}
	if key := caseless(strings.TrimSpace(name)); len(s.words) == 1 {
		s.common, s.calendar = stopWords[key] || lexicon.Common(fulltext.Stem(key)), slices.Contains(dates.Months, key) || slices.Contains(dates.Weekdays, key)
	}
	list := m.names[s.words[0].key]
	at, _ := slices.BinarySearchFunc(list, s, func(a, b spelling) int { return len(b.words) - len(a.words) })
	m.names[s.words[0].key] = slices.Insert(list, at, s)
}

// resembles reports whether a text begins with the name, perhaps with other accents and endings.
func (s spelling) resembles(text []token) bool {
	return slices.EqualFunc(s.words, first(text, len(s.words)), func(own, t token) bool {
		return own.key == t.key || unicode.IsLetter(own.initial()) && strings.HasPrefix(t.key, own.root())
	}) && strings.HasSuffix(text[0].before, s.words[0].before) && // .NET
		strings.HasPrefix(text[len(s.words)-1].after, strings.TrimSpace(s.words[len(s.words)-1].after)) // C++
}

// spells reports whether a text begins with exactly the name.
func (s spelling) spells(text []token) bool {
	if !s.resembles(text) {
		return false
	}
	for i, own := range s.words {
		if !sameSpelling(own.written, text[i].written) || i > 0 && signsOf(own.before) != signsOf(text[i].before) {
			return false
		}
	}
	next := text[len(s.words):]
	if s.legalForm == "" || len(next) == 0 {
		return true
	}
	_, form := cutLegalForm("x " + next[0].written)
	return form == "" || form == s.legalForm
}

// signsOf returns what lies between two words besides separators.
func signsOf(gap string) string { return caseless(strings.Trim(gap, " \t\r\n_-.,‐・·")) }

// doubtful reports whether the name, spelled at a place of a text, may be something else there.
func (s spelling) doubtful(text []token, at int) bool {
	end, single := at+len(s.words), len(s.words) == 1
	head, tail := text[at], text[end-1]
	if at > 0 && continues(head, text[at-1], head.before, single) || end < len(text) && continues(tail, text[end], tail.after, single) {
		return true
	}
	for i, own := range s.words[:len(s.words)-1] { // a sentence may end within it, unless after an initial or a title
		if strings.Contains(text[at+i].after, ". ") && !strings.Contains(own.after, ".") && len(own.key) > 2 && !titles[own.key] {
			return true
		}
	}
	if !single || s.legalForm != "" && end < len(text) && legalForms[text[end].key] {
		return false
	}
	titled := at > 0 && titles[text[at-1].key] && text[at-1].key != "the" && capitalised(text[at-1].written)
	opens := at == 0 || strings.ContainsAny(head.before, ".!?\n")
	signed := strings.IndexAny(strings.TrimPrefix(tail.after, s.words[0].after), "+#") == 0
	return titled || signed || s.calendar || s.common && opens || capitalised(s.words[0].written) && !capitalised(head.written)
}

var (
	// particles join the words of a name. laterParticles do so only after another, as in van den Berg: by themselves they are
	// mostly German words before a noun, which has a capital too.
	particles      = setOf("abu af al ap av ben bin bint binti d da dal dalla de degli dei del dell della delle der di do dos du e el i ibn la le op te ten ter van von y zu")
	laterParticles = setOf("dem den las les los und")
	// suffixes make the name of another person or of a firm, with the sign before them.
	suffixes = setOf(",jr ,jnr ,sr ,snr ,ii ,iii ,iv &associates &co &company &partners &son &sons")
	// afterNames are degrees, and the fields of forms.
	afterNames = setOf("ceo cfo cpa cto dds dob email esq id mba md mrn phd phone rn ssn tel")
	// pastTenses are those that often begin an observation and do not end in -ed.
	pastTenses = setOf("bought brought chose found gave heard knew left lent lost met paid saw sent sold taught told took wrote")
)

// capitalWord reports whether an English word has a capital, and then a small letter.
func capitalWord(word string) bool {
	return capitalised(word) && len(word) > 1 && unicode.IsLower(rune(word[1]))
}

func isInitial(t token) bool {
	return len(t.written) == 1 && capitalised(t.written) && (t.written != "I" || strings.HasPrefix(t.after, "."))
}

// elided reports whether a word is a particle and a name with an apostrophe between them.
func elided(t token) bool {
	particle, name, found := strings.Cut(strings.Replace(t.written, "’", "'", 1), "'")
	return found && t.before == " " && particles[particle] && capitalised(name)
}

// followsNames reports whether a text begins with a word that often follows a full name, and is no part of it despite its capital.
func followsNames(text []token) bool {
	key := text[0].key
	isDate := slices.Contains(dates.Months, key) && len(text) > 1 && unicode.IsDigit(text[1].initial())
	return isDate || afterNames[key] || slices.Contains(dates.Weekdays, key)
}

// extended reports whether the name, spelled at a place of a text, may be a part of a longer one there: New York, Anna von Berg.
// A word before a name of several words is mostly no part of it: Dear Priya Nair.
func (s spelling) extended(text []token, at int) bool {
	namesSomething := func(t token) bool {
		return capitalised(t.written) && !stopWords[t.key] && !titles[t.key] && !legalForms[t.key]
	}
	next := at + len(s.words)
	if next < len(text) && suffixes[strings.TrimSpace(text[next].before)+text[next].key] {
		return true
	}
	follows := func(i int) bool { // d'Angelo, al-Hassan
		return text[i].before == " " || text[i].before == "  " || i > at+len(s.words) && slices.Contains([]string{"'", "’", "-", "‐"}, text[i].before)
	}
	joins := func(i int) bool {
		if text[i].key == "das" { // das Neves, but not das Krankenhaus
			return strings.HasSuffix(text[i+1].key, "as") || strings.HasSuffix(text[i+1].key, "es")
		}
		return particles[text[i].key] && text[i].written != "I" || i > at+len(s.words) && laterParticles[text[i].key]
	}
	for next+1 < len(text) && follows(next) && joins(next) && !namesSomething(text[next]) {
		next++
	}
	isNamePart := func(t token) bool { // within a sentence, a capital makes a name of any word but I: An, Do, So
		return namesSomething(t) || stopWords[t.key] && (capitalWord(t.written) || isInitial(t))
	}
	if next < len(text) && (elided(text[next]) || follows(next) && isNamePart(text[next])) && (len(s.words) == 1 || !followsNames(text[next:])) {
		return true
	}
	previous := at - 1
	for previous > 0 && text[previous].after == " " && (particles[text[previous].written] || text[previous].written == "of") {
		previous--
	}
	if len(s.words) > 1 || previous < 0 || text[previous].after != " " || !namesSomething(text[previous]) {
		return false
	}
	if previous > 0 && !strings.ContainsAny(text[previous].before, ".!?;:\n") {
		return true
	}
	// Any word has a capital at the start of a sentence: "Likes Anna", "Sister of Anna".
	word := strings.ToLower(text[previous].written)
	inflected := strings.HasSuffix(word, "s") || strings.HasSuffix(word, "ed") || strings.HasSuffix(word, "ing")
	return text[previous+1].written != "of" && !pastTenses[word] && !(inflected && lexicon.Common(fulltext.Stem(word)))
}

// inSource is like in for a speaker or an episode, which can be nothing but a name.
func (m *mentions) inSource(text string) certainty {
	words := tokensOf(text)
	if len(words) == 1 {
		if i := slices.IndexFunc(m.names[words[0].key], func(s spelling) bool { return s.spells(words) }); i >= 0 {
			return m.names[words[0].key][i].means
		}
	}
	return m.in(text)
}

// in returns how surely a text mentions one of the entities.
func (m *mentions) in(text string) (most certainty) {
	if len(m.inner) > 0 {
		if plain := unpointed(text); slices.ContainsFunc(m.inner, func(word string) bool { return strings.Contains(plain, word) }) {
			most = perhaps
		}
	}
	words := tokensOf(text)
	for at := 0; at < len(words); {
		found, length := m.at(words, at)
		most, at = max(most, found), at+length
	}
	return most
}

// at returns how surely a mention begins at a word of a text, and how many words that settles. The longest name counts.
func (m *mentions) at(text []token, at int) (found certainty, length int) {
	shielded := 0 // the length of a namesake's name that may stand here, inflected
	for _, s := range m.names[text[at].key] {
		switch {
		case len(s.words) < shielded || !s.resembles(text[at:]):
		case !s.spells(text[at:]):
			if found = perhaps; s.means != surely {
				shielded = len(s.words)
			}
		case s.doubtful(text, at), s.means == surely && (s.shared || s.extended(text, at) || m.isJoined(text, at) || slices.ContainsFunc(m.about, s.partOf)):
			return perhaps, len(s.words)
		default:
			return s.means, len(s.words)
		}
	}
	if m.hasPart(text[at]) {
		found = perhaps
	}
	return found, max(1, shielded)
}

// isJoined reports whether a word of a text follows the same word as in another entity's name.
func (m *mentions) isJoined(text []token, at int) bool {
	return at > 0 && text[at].before == " " && m.joined[[2]string{text[at-1].key, text[at].key}]
}

// hasPart reports whether a word may be one of a name, with or without an ending.
func (m *mentions) hasPart(t token) bool {
	found := m.parts[t.key]
	for root, cut := t.key, 0; !found && cut <= maxEnding && len(root) > 1; cut++ {
		_, size := utf8.DecodeLastRuneInString(root)
		found, root = m.roots[root], root[:len(root)-size]
	}
	word := strings.ToLower(t.written)
	return found && (capitalised(t.written) || !stopWords[word] && !lexicon.Common(fulltext.Stem(word)))
}
