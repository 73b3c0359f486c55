package fulltext

// scorer iterates over the entities that a part of a query matches, by rising ids.
type scorer interface {
	// seek moves to the first entity with at least id and returns it, or end. It never moves backwards.
	seek(id uint64) uint64
	// score returns the score of the current entity.
	score() float64
	// most returns a score that no entity exceeds.
	most() float64
}

// competitor is a scorer that can leave out entities that do not score more than the least hit.
type competitor interface{ compete(least float64) }

// wordScorer matches the entities that have a word.
type wordScorer struct {
	reader
	weight weight
	peak   float64 // see most
	// entities has all those of the index.
	entities *list
}

func (s *wordScorer) most() float64 { return s.peak }

func (s *wordScorer) score() float64 {
	return s.weight.score(float64(s.frequencies[s.at]), s.lengths[s.at])
}

// reach moves to the first entity with at least id, if the word is not there yet, and returns it.
func (s *wordScorer) reach(id uint64) uint64 {
	if s.id < id || !s.started() {
		s.seek(id)
	}
	return s.id
}

// seekAbove moves to the first entity with at least id in a block that can have a higher score than least.
func (s *wordScorer) seekAbove(id uint64, least float64) uint64 {
	if s.block != nil && id <= s.block.last {
		return s.seek(id)
	}
	for s.find(id) {
		if s.weight.most(&s.block.bound) > least {
			s.decode()
			return s.seek(id)
		}
		id = s.block.last + 1
	}
	s.id = end
	return end
}

// clause is a part of a boolean query, with the entity at which it is.
type clause struct {
	scorer
	at uint64
}

// move moves the clause to the first entity with at least id, if it is not there yet.
func (c *clause) move(id uint64) uint64 {
	if c.at < id {
		c.at = c.seek(id)
	}
	return c.at
}

// anyScorer matches what at least one of its clauses matches.
type anyScorer struct {
	clauses []clause
	at      uint64
}

// anyOf returns a scorer of what at least one of the scorers matches.
func anyOf(scorers []scorer) scorer {
	if len(scorers) == 1 {
		return scorers[0]
	}
	var words []*wordScorer
	for _, s := range scorers {
		switch s := s.(type) {
		case *wordScorer:
			words = append(words, s)
		case *wordsScorer:
			words = append(words, s.words...)
		case nothing:
		default:
			return &anyScorer{clauses: clauses(scorers)}
		}
	}
	return newWordsScorer(words)
}

func clauses(scorers []scorer) []clause {
	all := make([]clause, len(scorers))
	for i, s := range scorers {
		all[i] = clause{s, s.seek(0)}
	}
	return all
}

func (s *anyScorer) seek(id uint64) uint64 {
	s.at = end
	for i := range s.clauses {
		s.at = min(s.at, s.clauses[i].move(id))
	}
	return s.at
}

func (s *anyScorer) most() float64 { return mostOf(s.clauses) }

func mostOf(clauses []clause) (total float64) {
	for i := range clauses {
		total += clauses[i].most()
	}
	return total
}

func (s *anyScorer) score() float64 {
	total := 0.0
	for i := range s.clauses {
		if s.clauses[i].at == s.at {
			total += s.clauses[i].score()
		}
	}
	return total
}

// allScorer matches what all its required clauses match and none of the forbidden ones. The optional ones add to the score.
type allScorer struct {
	required, optional, forbidden []clause
	at                            uint64
}

func (s *allScorer) seek(id uint64) uint64 {
	for {
		s.at = s.agree(id)
		if s.at == end || !s.isForbidden() {
			return s.at
		}
		id = s.at + 1
	}
}

// agree returns the first entity with at least id that all required clauses match.
func (s *allScorer) agree(id uint64) uint64 {
	for i := 0; i < len(s.required); i++ {
		if at := s.required[i].move(id); at == end {
			return end
		} else if at > id {
			id, i = at, -1
		}
	}
	return id
}

func (s *allScorer) isForbidden() bool {
	for i := range s.forbidden {
		if s.forbidden[i].move(s.at) == s.at {
			return true
		}
	}
	return false
}

func (s *allScorer) most() float64 { return mostOf(s.required) + mostOf(s.optional) }

func (s *allScorer) score() float64 {
	total := 0.0
	for i := range s.required {
		total += s.required[i].score()
	}
	for i := range s.optional {
		if s.optional[i].move(s.at) == s.at {
			total += s.optional[i].score()
		}
	}
	return total
}
