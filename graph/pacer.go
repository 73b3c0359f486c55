package graph

const (
	// stepBytes is what each step of a pacer counts besides its records.
	stepBytes = 64
	// bytesBetweenPauses is less than a millisecond of comparing.
	bytesBetweenPauses = 128 << 10
)

// pacer lets a comparison of two versions pause and stop. Its loops end when step returns false, and its result then means nothing.
type pacer struct {
	pause    func() error // may be nil
	unpaused int
	err      error // the first error of pause
}

// step counts the work on some bytes of records, pauses if that is due, and reports whether the work may go on.
func (p *pacer) step(bytes int) bool {
	p.unpaused += stepBytes + bytes
	if p.unpaused >= bytesBetweenPauses && p.pause != nil && p.err == nil {
		p.unpaused = 0
		p.err = p.pause()
	}
	return p.err == nil
}

// stepEntity is step for the record of an entity, which need not exist.
func (p *pacer) stepEntity(g *Graph, kind EntityKind, id uint64) bool {
	if kind == NodeEntity {
		return p.step(len(g.nodeRecord(NodeID(id))))
	}
	return p.step(len(g.relationshipProperties(RelationshipID(id))))
}

// eachUnshared is eachUnsharedEntity with a step for both records of each entity. It returns false if the work must stop.
func (p *pacer) eachUnshared(a, b *Graph, kind EntityKind, visit func(id uint64) bool) bool {
	return eachUnsharedEntity(a, b, kind, func(id uint64) bool {
		return p.stepEntity(a, kind, id) && p.stepEntity(b, kind, id) && visit(id)
	})
}
