package fulltext

import "fmt"

// Query is a parsed query. It can be used with all versions of the index that parsed it, by many goroutines at once.
type Query struct{ root node }

// QueryError says what is wrong with a query, and where.
type QueryError struct {
	Position int // in characters, from 1
	Message  string
}

func (e *QueryError) Error() string {
	return fmt.Sprintf("invalid full-text query at character %d: %s", e.Position, e.Message)
}

// node is a part of a query.
type node interface {
	// scorer returns what matches the part in an index. The scores are multiplied by boost.
	scorer(s *search, boost float64) scorer
}

// wordNode is a word in a field.
type wordNode struct {
	field int
	text  string
}

func (n wordNode) scorer(s *search, boost float64) scorer {
	f := &s.index.fields[n.field]
	found, ok := f.words.get(n.text)
	if !ok {
		return nothing{}
	}
	return s.wordScorer(f, found, boost*f.rarity(found.count))
}

// wordScorer returns a scorer of a word. factor is its boost times its rarity.
func (s *search) wordScorer(f *field, p postings, factor float64) scorer {
	w := &wordScorer{entities: &s.index.entities, weight: f.weigh(factor)}
	w.open(p, &s.meter)
	w.peak = w.weight.most(w.limit)
	return w
}

// boostNode multiplies the scores of its part.
type boostNode struct {
	part  node
	boost float64
}

// maxBoost keeps scores finite.
const maxBoost = 1e30

func (n boostNode) scorer(s *search, boost float64) scorer {
	return n.part.scorer(s, min(boost*n.boost, maxBoost))
}

// everythingNode matches every entity.
type everythingNode struct{}

func (everythingNode) scorer(s *search, boost float64) scorer {
	return s.everyScorer(&s.index.entities, boost)
}

// occur says how a clause counts.
type occur int

const (
	optional occur = iota
	required
	forbidden
)

// part is a clause of a boolean query.
type part struct {
	node
	occur occur
}

// boolNode joins clauses. Without a required one, at least one optional one must match.
type boolNode []part

func (n boolNode) scorer(s *search, boost float64) scorer {
	var by [3][]scorer
	for _, p := range n {
		by[p.occur] = append(by[p.occur], p.scorer(s, boost))
	}
	if len(by[required]) == 0 {
		if len(by[optional]) == 0 {
			return nothing{}
		}
		by[required], by[optional] = []scorer{anyOf(by[optional])}, nil
	}
	if len(by[required]) == 1 && len(by[optional]) == 0 && len(by[forbidden]) == 0 {
		return by[required][0]
	}
	return &allScorer{required: clauses(by[required]), optional: clauses(by[optional]), forbidden: clauses(by[forbidden])}
}

// anyNode matches what at least one of its parts matches: a word in several fields, say.
func anyNode(parts []node) node {
	if len(parts) == 1 {
		return parts[0]
	}
	all := make(boolNode, len(parts))
	for i, p := range parts {
		all[i] = part{p, optional}
	}
	return all
}
