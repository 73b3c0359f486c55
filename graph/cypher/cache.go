package cypher

import (
	"container/list"
	"strings"
	"sync"
	"time"
)

// Cache caches prepared queries up to an estimated total size, and evicts those first that were not used lately. Texts
// that differ only in the values that they compare and store share their plans (template.go). It is safe for concurrent use.
type Cache struct {
	maxBytes int64

	mu      sync.RWMutex // guards the fields below
	bytes   int64
	entries map[string]*list.Element
	order   *list.List // elements are *Query. The last is evicted next, unless it is marked: then it goes to the front
}

// NewCache returns a cache of about maxBytes. With 0 or less, it caches nothing.
func NewCache(maxBytes int64) *Cache {
	return &Cache{maxBytes: maxBytes, entries: map[string]*list.Element{}, order: list.New()}
}

// Prepare is the package's Prepare with caching. Queries with errors are not cached.
func (c *Cache) Prepare(text string) (*Query, error) { return c.PreparePaced(text, nil) }

// PreparePaced is Prepare with a checkpoint, which may be nil. A cached query reaches none.
func (c *Cache) PreparePaced(text string, pace Checkpoint) (*Query, error) {
	if q := c.Find(text); q != nil {
		return q, nil
	}
	if pace != nil {
		if err := pace(0); err != nil { // time counts from here
			return nil, err
		}
	}
	began := time.Now()
	q, err := c.prepareNew(strings.Clone(text), pace) // the text may be a part of a script
	if err != nil {
		return nil, err
	}
	q.Shape() // while the caller has the time for a long text
	q.parseTime.Store(int64(time.Since(began)))
	c.keep(q)
	return q, nil
}

// Len returns the number of cached queries.
func (c *Cache) Len() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.order.Len()
}

// Find returns a cached query, or nil. A hit only marks the query, so that requests do not wait for each other.
func (c *Cache) Find(text string) *Query {
	c.mu.RLock()
	defer c.mu.RUnlock()
	element, ok := c.entries[text]
	if !ok {
		return nil
	}
	q := element.Value.(*Query)
	if !c.touchTemplate(q) {
		return nil
	}
	q.markUsed()
	return q
}

// touchTemplate marks a query's template as used. It returns false if that was evicted: the query would keep it in memory uncounted.
// The caller holds mu, at least for reading.
func (c *Cache) touchTemplate(q *Query) bool {
	if q.instance == nil {
		return true
	}
	template := q.instance.template
	template.markUsed()
	element := c.entries[template.Text()]
	return element != nil && element.Value == template
}

func (q *Query) markUsed() {
	if !q.used.Load() { // a store would take the memory from the other processors' caches
		q.used.Store(true)
	}
}

func (c *Cache) keep(q *Query) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if known := c.entries[q.Text()]; known != nil {
		if c.touchTemplate(known.Value.(*Query)) {
			return
		}
		c.evict(known)
	}
	q.cache, c.entries[q.Text()] = c, c.order.PushFront(q)
	c.touchTemplate(q)
	c.count(q)
}

// recount is for a query whose plans have changed.
func (c *Cache) recount(q *Query) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.count(q)
}

// count brings the weight of a query up to date, and evicts what no longer fits. The caller holds mu.
func (c *Cache) count(q *Query) {
	weight := q.weight()
	more := weight - q.counted.Swap(weight)
	element := c.entries[q.Text()]
	if element == nil || element.Value != q { // evicted while it ran
		return
	}
	c.bytes += more
	if weight > c.maxBytes {
		c.evict(element)
	}
	for c.bytes > c.maxBytes && c.order.Len() > 0 {
		oldest := c.order.Back()
		if oldest.Value.(*Query).used.Swap(false) || oldest == element && c.order.Len() > 1 {
			c.order.MoveToFront(oldest)
		} else {
			c.evict(oldest)
		}
	}
}

func (c *Cache) evict(element *list.Element) {
	q := c.order.Remove(element).(*Query)
	delete(c.entries, q.Text())
	c.bytes -= q.counted.Load()
}
