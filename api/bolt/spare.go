package bolt

import (
	"slices"
	"sync"
	"time"

	"github.com/hivellm/nexus/api/frontend/socket"
	"github.com/hivellm/nexus/tenancy"
)

const (
	// maxSpares bounds the unused connections to all other cells together.
	maxSpares = 128
	// spareTimeout ends one before its owner would, for want of a login.
	spareTimeout = socket.LoginTimeout * 2 / 3
)

// spares are connections to other cells that carry no session. A driver that serves many tenants logs off and on for each query,
// and a TLS handshake costs ten times as much as a query. It is safe for concurrent use.
type spares struct {
	mu     sync.Mutex // guards all below
	links  []*spare   // oldest first
	closed bool
}

type spare struct {
	link
	expiry *time.Timer
}

// put keeps a connection, in place of the oldest one if there are too many.
func (p *spares) put(l link) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed {
		_ = l.conn.Close()
		return
	}
	if len(p.links) == maxSpares {
		_ = p.remove(0).conn.Close()
	}
	kept := &spare{link: l}
	kept.expiry = time.AfterFunc(spareTimeout, func() {
		p.mu.Lock()
		defer p.mu.Unlock()
		if i := slices.Index(p.links, kept); i >= 0 {
			_ = p.remove(i).conn.Close()
		}
	})
	p.links = append(p.links, kept)
}

// take returns the newest connection to a cell, so that those which are not needed expire.
func (p *spares) take(cell tenancy.CellID) (link, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for i, kept := range slices.Backward(p.links) {
		if kept.cell == cell {
			return p.remove(i), true
		}
	}
	return link{}, false
}

// remove needs mu.
func (p *spares) remove(i int) link {
	kept := p.links[i]
	kept.expiry.Stop()
	p.links = slices.Delete(p.links, i, i+1)
	return kept.link
}

func (p *spares) close() {
	p.mu.Lock()
	defer p.mu.Unlock()
	for p.closed = true; len(p.links) > 0; {
		_ = p.remove(0).conn.Close()
	}
}
