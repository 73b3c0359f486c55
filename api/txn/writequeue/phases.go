package writequeue

import (
	"context"
	"sync"

	"github.com/hivellm/nexus/graph/phase"
)

// phases are the spans of a sampled ticket, of which one runs at a time. Its request and its write queue both advance them.
type phases struct {
	ctx context.Context

	mu      sync.Mutex
	current phase.Phase // guarded by mu
	ended   bool        // guarded by mu
}

// phasesOf returns nil for a request that is not sampled. The methods accept nil.
func phasesOf(ctx context.Context) *phases {
	if !phase.Recorded(ctx) {
		return nil
	}
	return &phases{ctx: ctx, current: phase.Begin(ctx, phase.Queue)}
}

func (p *phases) next(name phase.Name) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.current.End()
	if !p.ended {
		p.current = phase.Begin(p.ctx, name)
	}
}

func (p *phases) end() {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.current.End()
	p.ended = true
}
