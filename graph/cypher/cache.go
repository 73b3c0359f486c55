package cypher

import (
	"container/list"
	"strings"
	"sync"
	"time"
)

// Cache caches prepared queries up to an estimated total size, and evicts the least recently used ones first. Texts
// that differ only in the values that they compare and store share their plans (template.go). It is safe for concurrent use.
type Cache struct {
	maxBytes int64

	mu      sync.Mutex // guards the fields below
	bytes   int64
	entries map[cacheKey]*list.Element
	order   *list.List // most recently used first; elements are *Query
}

type cacheKey struct {
	dialect Dialect
	text    string
}

func (q *Query) key() cacheKey { return cacheKey{q.Dialect(), q.Text()} }

// NewCache returns a cache of about maxBytes. With 0 or less, it caches nothing.
func NewCache(maxBytes int64) *Cache {
	return &Cache{maxBytes: maxBytes, entries: map[cacheKey]*list.Element{}, order: list.New()}
}

// Prepare is the package's Prepare with caching. Queries with errors are not cached.
func (c *Cache) Prepare(text string) (*Query, error) { return c.PrepareIn(Nexus, text) }

// PrepareIn is Prepare for a dialect.
func (c *Cache) PrepareIn(d Dialect, text string) (*Query, error) {
	if q := c.find(cacheKey{d, text}); q != nil {
		return q, nil
	}
	began := time.Now()
	q, err := c.prepareNew(d, strings.Clone(text)) // the text may be a part of a script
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

func (c *Cache) find(key cacheKey) *Query {
	c.mu.Lock()
	defer c.mu.Unlock()
	element, ok := c.entries[key]
	if !ok {
		return nil
	}
	q := element.Value.(*Query)
	if c.order.MoveToFront(element); q.instance != nil && !c.touch(q.instance.template) {
		c.evict(element) // it would keep a template in memory that is not counted
		return nil
	}
	return q
}

// touch marks a query as the last one used, and reports whether it is cached. The caller holds mu.
func (c *Cache) touch(q *Query) bool {
	element := c.entries[q.key()]
	if element == nil || element.Value != q {
		return false
	}
	c.order.MoveToFront(element)
	return true
}

func (c *Cache) keep(q *Query) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.entries[q.key()]; !ok {
		q.cache, c.entries[q.key()] = c, c.order.PushFront(q)
		if q.instance != nil {
			c.touch(q.instance.template)
		}
		c.count(q)
	}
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
	element := c.entries[q.key()]
	if element == nil || element.Value != q { // evicted while it ran
		return
	}
	if c.bytes += more; weight > c.maxBytes {
		c.evict(element)
	}
	for c.bytes > c.maxBytes && c.order.Len() > 0 {
		c.evict(c.order.Back())
	}
}

func (c *Cache) evict(element *list.Element) {
	q := c.order.Remove(element).(*Query)
	delete(c.entries, q.key())
	c.bytes -= q.counted.Load()
}
