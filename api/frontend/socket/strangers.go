package socket

import "slices"

// strangers are the connections that have never logged in.
type strangers struct {
	conns  []*Conn // oldest first
	byHost map[string]int
}

// add adds a connection. If there are too many, it returns one to close: the oldest of the host that has the most. Refusing
// the new one instead would let one host without a key keep everybody from logging in.
func (s *strangers) add(c *Conn, most int) (evicted *Conn) {
	s.conns = append(s.conns, c)
	s.byHost[c.host]++
	if len(s.conns) <= most {
		return nil
	}
	evicted = s.conns[0]
	for _, other := range s.conns {
		if s.byHost[other.host] > s.byHost[evicted.host] {
			evicted = other
		}
	}
	s.remove(evicted)
	return evicted
}

// remove does nothing if c is not among them.
func (s *strangers) remove(c *Conn) {
	i := slices.Index(s.conns, c)
	if i < 0 {
		return
	}
	s.conns = slices.Delete(s.conns, i, i+1)
	s.byHost[c.host]--
	if s.byHost[c.host] == 0 {
		delete(s.byHost, c.host)
	}
}
