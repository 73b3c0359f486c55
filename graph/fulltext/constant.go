package fulltext

// constantScorer matches the entities of a set, all with the same score.
type constantScorer struct {
	ids   *idSet
	at    uint64
	value float64
}

func (s *constantScorer) seek(id uint64) uint64 {
	s.at = s.ids.seek(max(id, s.at))
	return s.at
}

func (s *constantScorer) score() float64 { return s.value }
func (s *constantScorer) most() float64  { return s.value }

// everyScorer matches all entities of a list, all with the same score.
type everyScorer struct {
	reader
	value float64
}

func (s *everyScorer) score() float64 { return s.value }
func (s *everyScorer) most() float64  { return s.value }

func (s *search) everyScorer(l *list, value float64) scorer {
	e := &everyScorer{value: value}
	e.open(l.postings(), &s.meter)
	return e
}

// nothing matches no entity.
type nothing struct{}

func (nothing) seek(uint64) uint64 { return end }
func (nothing) score() float64     { return 0 }
func (nothing) most() float64      { return 0 }
