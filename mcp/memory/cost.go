package memory

import "github.com/hivellm/nexus/graph/value"

// A view charges what it keeps before it goes on, and the charge is also a step towards its next checkpoint. Plans are built from a few
// kinds of parts, so only the functions that add such a part charge: record, file, erase, claimOf, say, and the rows of an update.
// A view reads the graph only through graph.Reserving, so it cannot decode a large property without a charge.
// TestMemory_ChargesWhatItHolds in scripts/test/bounds compares these estimates with the heap.
const (
	// itemBytes is for an entity, a line of a report, or an entry of a map with little behind it.
	itemBytes = 256
	// textBytes is for an alias or another text in a list, beside its characters.
	textBytes = 96
	// factBytes is for a fact without properties and statements. mapBytes is for a map, and propertyBytes for each of its entries.
	factBytes, mapBytes, propertyBytes = 480, 400, 96
	// statementBytes is for a statement with its event, and slotBytes for a fact's entries in the slots of an entity.
	statementBytes, slotBytes = 512, 512
	// claimBytes is for a claim with its lanes, its period, and the fact and outcome that follow from that.
	claimBytes = 1024
	// plannedEntityBytes is for a record with its maps, and for the entity's names in a plan.
	plannedEntityBytes = 1536
	// rowBytes is what a row of an update takes beside its values.
	rowBytes = 96
)

const (
	stepsPerPace = 64
	// largeValueBytes is the size from which the work on one value may take as long as stepsPerPace steps.
	largeValueBytes = 4 << 10
)

// pacer counts the work and the memory of a view, and keeps the reason to stop.
type pacer struct {
	pace  func(heldBytes int64) error
	err   error
	steps int
	// bytes is the memory that the view holds, and the others are the parts of it that holdList and holdDecoded have charged.
	bytes, largestList, largestDecoded int64
}

// fail keeps the first error.
func (p *pacer) fail(err error) {
	if p.err == nil {
		p.err = err
	}
}

// step counts a little work, and reports whether to go on.
func (p *pacer) step() bool {
	p.steps++
	if p.steps%stepsPerPace == 0 {
		p.fail(p.pace(p.bytes))
	}
	return p.err == nil
}

// checkpoint is step for much work, such as one item of a caller's list.
func (p *pacer) checkpoint() bool {
	p.fail(p.pace(p.bytes))
	return p.err == nil
}

// hold charges memory until the view ends, and is a step.
func (p *pacer) hold(bytes int64) bool {
	p.bytes += bytes
	if bytes > largeValueBytes {
		return p.checkpoint()
	}
	return p.step()
}

// holdList charges a list of an entity's facts that has reached a size. Callers drop such a list before they ask for the next, or charge
// what they keep of it, so only the largest counts.
func (p *pacer) holdList(bytes int64) bool {
	more := max(0, bytes-p.largestList)
	p.largestList += more
	return p.hold(more)
}

// holdDecoded charges properties that a view is about to decode. As with holdList, only the largest count.
func (p *pacer) holdDecoded(bytes int) bool {
	more := max(0, int64(bytes)-p.largestDecoded)
	p.largestDecoded += more
	p.bytes += more
	return p.checkpoint()
}

func (p Properties) bytes() int64 {
	if len(p) == 0 {
		return 0
	}
	bytes := mapBytes + propertyBytes*int64(len(p))
	for _, v := range p {
		if v.Kind() == value.KindList {
			bytes += v.Spread()
		}
	}
	return bytes
}

func (f *fact) bytes() int64 { return factBytes + f.properties.bytes() + f.added.properties.bytes() }

// statedBytes returns the memory of a fact's statements once they are decoded. Each takes at least 40 bytes of JSON.
func (f *fact) statedBytes() int64 {
	return (1 + int64(len(f.listed))/40) * (statementBytes + f.properties.bytes())
}
