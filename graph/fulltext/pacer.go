package fulltext

// stepsPerPause is about a millisecond of work. A step is the time of filing one word.
const stepsPerPause = 2048

// Pacer lets long work pause or stop. A nil Pacer never pauses. Only one goroutine may use it.
type Pacer struct {
	// Pause is called regularly, unless it is nil. Its error ends the work.
	Pause func() error
	steps int
}

// Step counts work that was done, in words, and pauses if that is due.
func (p *Pacer) Step(steps int) error {
	if p == nil || p.Pause == nil {
		return nil
	}
	p.steps += steps
	if p.steps < stepsPerPause {
		return nil
	}
	p.steps = 0
	return p.Pause()
}
