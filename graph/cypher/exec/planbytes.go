package exec

// entryOverheadBytes is the memory of an entry of a planGroup without its key, in a map that has just grown.
const entryOverheadBytes = 72

// plansSize is what cached plans hold.
type plansSize struct {
	programs               int
	regexBytes, entryBytes int64
}

func (s plansSize) plus(more plansSize) plansSize {
	return plansSize{s.programs + more.programs, s.regexBytes + more.regexBytes, s.entryBytes + more.entryBytes}
}

// Size returns the number of cached programs, and the memory of the regular expressions that they hold and of the entries that
// lead to them.
func (p *Plans) Size() (programs int, bytes int64) {
	s := p.size.Load()
	if s == nil {
		return 0, 0
	}
	return s.programs, s.regexBytes + s.entryBytes
}
