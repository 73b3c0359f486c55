package cypher

import (
	"container/list"
	"strings"
	"sync"
)

// Cache caches prepared queries up to an estimated total size, and evicts the least recently used ones first. It is
// safe for concurrent use.
type Cache struct {
	maxBytes int64

	mu      sync.Mutex // guards the fields below
	bytes   int64
	entries map[string]*list.Element
	order   *list.List // most recently used first; elements are *Query
}

// NewCache returns a cache of about maxBytes. With 0 or less, it caches nothing.
func NewCache(maxBytes int64) *Cache {
	return &Cache{maxBytes: maxBytes, entries: map[string]*list.Element{}, order: list.New()}
}

// Prepare is the package's Prepare with caching. Queries with errors are not cached.
func (c *Cache) Prepare(text string) (*Query, error) {
	if q := c.find(text); q != nil {
		return q, nil
	}
	q, err := Prepare(strings.Clone(text)) // the text may be a part of a script
	if err != nil {
		return nil, err
	}
	c.keep(q)
	return q, nil
}

// Len returns the number of cached queries.
func (c *Cache) Len() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.order.Len()
}

func (c *Cache) find(text string) *Query {
	c.mu.Lock()
	defer c.mu.Unlock()
	element, ok := c.entries[text]
	if !ok {
		return nil
	}
	c.order.MoveToFront(element)
	return element.Value.(*Query)
}

func (c *Cache) keep(q *Query) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if _, ok := c.entries[q.Text()]; !ok {
		q.cache, c.entries[q.Text()] = c, c.order.PushFront(q)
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
	element := c.entries[q.Text()]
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
	delete(c.entries, q.Text())
	c.bytes -= q.counted.Load()
}
