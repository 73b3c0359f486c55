package memory

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/hivellm/nexus/api/apierror"
	"github.com/hivellm/nexus/graph"
)

// Route asks how two entities are connected.
type Route struct {
	A, B           string
	AsOf           Span // open: now
	MaxHops, Limit int
}

// Connection is the shortest chains of relations between two entities.
type Connection struct {
	A         string     `json:"a"`
	B         string     `json:"b"`
	Paths     [][]string `json:"paths"`
	Truncated bool       `json:"truncated,omitempty"`
	Notes     []string   `json:"notes,omitempty"`
}

// Connect finds the shortest chains of relations that hold, in either direction.
func (m Memory) Connect(r Route) (c Connection, err error) {
	err = m.read(func(v *view) error {
		a, err := v.only(r.A)
		if err != nil {
			return err
		}
		b, err := v.only(r.B)
		if err != nil {
			return err
		}
		if a == b {
			return apierror.New(apierror.BadRequest, "a and b both mean %s", shorten(a.name, maxLine))
		}
		paths := pathsTo(b, v.reach(a, b, r), r.Limit+1)
		c = Connection{A: shorten(a.name, maxLine), B: shorten(b.name, maxLine), Paths: fitting(m, first(paths, r.Limit), 4*maxListBytes)}
		c.Truncated = len(c.Paths) < len(paths)
		if len(paths) == 0 {
			c.Notes = []string{fmt.Sprintf("no chain of at most %d relations connects them at this time", r.MaxHops)}
		}
		return nil
	})
	return c, err
}

// reach searches breadth first until it has found b. It returns the last relations of the shortest ways to each entity.
func (v *view) reach(a, b *entity, r Route) map[*entity][]*fact {
	when := cmp.Or(r.AsOf, moment(v.now))
	via := map[*entity][]*fact{a: nil}
	depth := map[*entity]int{a: 0}
	for queue := []*entity{a}; len(queue) > 0; queue = queue[1:] {
		hops := depth[queue[0]] + 1
		if hops > cmp.Or(depth[b], r.MaxHops) {
			break
		}
		for x := range v.links(queue[0], graph.Both) {
			other := v.entity(x.Other())
			known, seen := depth[other]
			if other == nil || seen && known < hops || len(via[other]) > r.Limit {
				continue
			}
			if f := v.relation(x.Relationship()); f.overlaps(when) {
				via[other] = append(via[other], f)
				depth[other] = hops
				v.bytes += itemBytes
				if !seen {
					queue = append(queue, other)
				}
			}
		}
	}
	return via
}

func pathsTo(e *entity, via map[*entity][]*fact, limit int) [][]string {
	last, reached := via[e]
	if reached && last == nil {
		return [][]string{nil}
	}
	paths := [][]string{}
	for i := 0; i < len(last) && len(paths) < limit; i++ {
		before := last[i].subject
		if before == e {
			before = last[i].object
		}
		for _, path := range pathsTo(before, via, limit-len(paths)) {
			paths = append(paths, append(slices.Clip(path), last[i].line()))
		}
	}
	return paths
}
