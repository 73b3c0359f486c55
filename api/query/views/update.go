package views

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"

	"github.com/hivellm/nexus/api/txn/running"
	"github.com/hivellm/nexus/graph"
	"github.com/hivellm/nexus/graph/value"
)

// Job is the name under which the work on a view is listed among the running queries.
const Job = "view"

// A view with attributes is made again from that of its role, instead of catching up, once it is behind by more than its own
// entities and slackEntities, or has grown to twice its first size and slackBytes. Catching up copies pages that both could share.
const slackEntities, slackBytes = 4096, 1 << 20

// update is the work that brings an entry to a version. It serves all requests that wait, and outlasts them.
type update struct {
	cancel context.CancelCauseFunc
	// done is closed when made and err are set.
	done chan struct{}
	made shown
	err  error
	// reserved is the memory that is accounted for the work so far. The cache's lock guards it.
	reserved uint64
}

// updater is the state of an update that its goroutine owns.
type updater struct {
	request
	role graph.Role
	// view and size are those of the entry, and then the new ones. view is nil before the first update.
	view *graph.View
	size size

	load *running.Load
	// reserve accounts for more memory, and reserved is the sum of that.
	reserve  func(more uint64) error
	reserved uint64
}

// beginUpdate starts the goroutine of an update. The caller holds mu.
func (c *Cache) beginUpdate(e *entry, r request) {
	ctx, cancel := context.WithCancelCause(c.alive)
	e.update = &update{cancel: cancel, done: make(chan struct{})}
	e.latest = r.source
	e.database.updates++
	w := &updater{request: r, role: e.role, view: e.current.view, size: e.size}
	w.reserve = func(more uint64) error { return c.reserve(e, more) }
	e.database.shareBytes = c.shareOf(r.source)
	c.recount(e.database, 0, 0)
	c.owned.Go(func() {
		defer cancel(nil)
		pinned, err := c.machine.Pin(ctx, r.place.Tenant, r.place.Database) // making room for the view must not evict its source
		defer pinned.Release()
		if err == nil {
			w.load = c.running.Load(ctx, running.Owner{Tenant: r.place.Tenant, Job: Job, Database: r.database, EndsWithTenant: true})
			err = w.run()
			w.load.Release()
		}
		c.endUpdate(e, w, err)
	})
}

// endUpdate publishes the result of an update. An entry whose update has failed is dropped.
func (c *Cache) endUpdate(e *entry, w *updater, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	u, d := e.update, e.database
	defer close(u.done)
	e.update, u.err = nil, err
	d.updates--
	close(d.updateEnded)
	d.updateEnded = make(chan struct{})
	c.recount(d, u.reserved, 0)
	if err == nil {
		u.made = shown{w.view, w.index}
	}
	switch {
	case e.place == nil:
		c.forgetIfUnused(d)
	case err != nil:
		c.drop(e)
	default:
		before := e.bytes()
		e.current = u.made
		e.size = w.size
		c.recount(d, before, e.bytes())
		c.touch(e)
		if e.bytes() > before {
			c.boundSmallViews(e)
		}
	}
}

// run makes the next view. A panic fails the update, as it would a query.
func (w *updater) run() (err error) {
	defer func() {
		if thrown := recover(); thrown != nil {
			err = fmt.Errorf("panic in the update of a view: %v\n%s", thrown, debug.Stack())
		}
	}()
	if err := w.load.Pace(); err != nil {
		return err
	}
	if w.view != nil && (w.shared == nil || w.worthCatchingUp()) {
		if err := w.catchUp(); !errors.As(err, new(*graph.LimitError)) { // old and new names together can exceed their limit
			return err
		}
	}
	if w.shared != nil {
		return w.addAttributes()
	}
	if w.view, err = graph.NewView(w.source, w.role, w.paceFrom(0)); err == nil {
		w.size = size{bytes: w.view.Graph().MemoryBytes()}
	}
	return err
}

func (w *updater) worthCatchingUp() bool {
	most := int(w.size.entities) + slackEntities
	return w.size.bytes <= 2*w.size.firstBytes+slackBytes && w.view.Behind(w.source, most) <= most
}

func (w *updater) catchUp() error {
	before := w.view.Graph()
	view, err := w.view.CatchUp(w.source, w.paceFrom(before.MemoryBytes()))
	if err != nil {
		return err
	}
	bytes := view.Graph().MemoryBytes()
	if w.shared != nil {
		bytes = min(bytes, w.size.bytes+bytesBeyond(view.Graph(), before))
		w.size.entities = entitiesBeyond(view, w.shared)
	}
	w.view = view
	w.size.bytes = bytes
	return nil
}

func (w *updater) addAttributes() (err error) {
	var attributes value.MapBuilder
	for name, attribute := range w.restriction.Attributes() {
		attributes.Set(name, valueOf(attribute))
	}
	if w.view, err = w.shared.WithAttributes(attributes.Map(), w.paceFrom(w.shared.Graph().MemoryBytes())); err != nil {
		return err
	}
	bytes := bytesBeyond(w.view.Graph(), w.shared.Graph())
	w.size = size{bytes: bytes, firstBytes: bytes, entities: entitiesBeyond(w.view, w.shared)}
	return nil
}

// valueOf converts an attribute as tenancy.Restriction.Attributes returns it.
func valueOf(attribute any) value.Value {
	switch x := attribute.(type) {
	case string:
		return value.String(x)
	case json.Number:
		n, _ := x.Int64() // the restriction has no other numbers
		return value.Int(n)
	}
	var items []value.Value
	for _, item := range attribute.([]any) {
		items = append(items, valueOf(item))
	}
	return value.List(items)
}

// paceFrom returns the checkpoint of a view that begins with some accounted bytes. It reserves what the view grows by.
func (w *updater) paceFrom(accounted uint64) graph.ViewPace {
	return func(memoryBytes uint64) error {
		if grown := memoryBytes - min(memoryBytes, accounted); grown > w.reserved {
			if err := w.reserve(grown - w.reserved); err != nil {
				return err
			}
			w.reserved = grown
		}
		return w.load.Pace()
	}
}
