package fn

import (
	"math"
	"slices"

	"github.com/hivellm/nexus/graph/value"
)

// percentile collects numbers and the requested percentile.
type percentile struct {
	numbers []value.Value
	place   float64
	ordered bool
}

// check rejects a percentile that is not a number from 0 to 1.
func (p *percentile) check(args []value.Value) error {
	place, ok := args[1].Number()
	if !ok {
		return fault(TypeError, InvalidArgumentValue, "a percentile must be a number, found %s", args[1].Kind())
	}
	if !(place >= 0 && place <= 1) {
		return outOfRange("a percentile must be between 0.0 and 1.0, found %g", place)
	}
	p.place = place
	return nil
}

func (p *percentile) Add(args []value.Value) error {
	if err := p.check(args); err != nil {
		return err
	}
	p.numbers = value.Append(p.numbers, args[0])
	return nil
}

func (p *percentile) Size() int64 { return int64(len(p.numbers)) * valueBytes }

// Settle implements Settling.
func (p *percentile) Settle(check func() error) error {
	p.ordered = true
	return Sort(p.numbers, value.Compare, check)
}

func (p *percentile) sorted() []value.Value {
	if !p.ordered {
		slices.SortFunc(p.numbers, value.Compare)
	}
	return p.numbers
}

// percentileCont interpolates between the two nearest numbers.
type percentileCont struct {
	percentile
}

func (p *percentileCont) Result() (value.Value, error) {
	n := len(p.numbers)
	if n == 0 {
		return value.Null, nil
	}
	numbers := p.sorted()
	at := p.place * float64(n-1)
	below := int(math.Floor(at))
	if at == float64(below) {
		return numbers[below], nil
	}
	low, _ := numbers[below].Number()
	high, _ := numbers[below+1].Number()
	share := at - float64(below)
	return value.Float(low*(1-share) + high*share), nil
}

// percentileDisc returns the nearest number at or above the percentile.
type percentileDisc struct{ percentile }

func (p *percentileDisc) Result() (value.Value, error) {
	n := len(p.numbers)
	if n == 0 {
		return value.Null, nil
	}
	index := int(math.Ceil(p.place*float64(n))) - 1
	return p.sorted()[min(max(index, 0), n-1)], nil
}
