package changes

import "github.com/hivellm/nexus/api/txn/running"

// Budget is the query or the request for which a stream is read. Nothing in this package reads an event without one.
type Budget interface {
	// Charge reserves memory that is about to be allocated, or releases it if bytes is negative. It is also a checkpoint: it may wait
	// for a time slice, and its error ends the read.
	Charge(bytes int) error
}

// loadBudget is the Budget of a request over HTTP.
type loadBudget struct {
	load  *running.Load
	bytes int64
}

// Charge implements Budget.
func (b *loadBudget) Charge(bytes int) error {
	b.bytes += int64(bytes)
	if err := b.load.SetScratch(b.bytes); err != nil {
		return err
	}
	return b.load.Pace()
}

// tab is a Budget that remembers its charges, to release them together.
type tab struct {
	budget Budget
	bytes  int
}

// Charge implements Budget.
func (t *tab) Charge(bytes int) error {
	t.bytes += bytes
	return t.budget.Charge(bytes)
}

func (t *tab) release() error { return t.Charge(-t.bytes) }
