// Package cache is a least-recently-used cache with a limit in bytes.
//
// Rows of kv are never updated, so an entry derived from one is never wrong, and may be dropped at any time. Limits are
// generous, so that a large, busy cluster has what it needs. Unused entries expire, so that an idle one stays small.
package cache

import (
	"maps"
	"sync"
	"time"
)

// Idle is how long an entry stays at least, when there is room, and half of how long it stays at most, when nobody asks for it.
const Idle = 20 * time.Second

// Cache holds values of about limit bytes.
type Cache[K comparable, V any] struct {
	limit int

	mu sync.Mutex
	// guarded by mu
	entries map[K]*entry[K, V]
	root    entry[K, V] // of a circular list: root.next was used last, and root.prev is evicted first
	size    int
	period  int  // counts the calls of age
	aging   bool // age is scheduled
}

type entry[K comparable, V any] struct {
	prev, next *entry[K, V]
	key        K
	value      V
	size       int
	period     int // of its last use
}

// New makes an empty cache.
func New[K comparable, V any](limit int) *Cache[K, V] {
	c := &Cache[K, V]{limit: limit, entries: map[K]*entry[K, V]{}}
	c.root.prev, c.root.next = &c.root, &c.root
	return c
}

// Get finds a value, which counts as a use of it.
func (c *Cache[K, V]) Get(key K) (value V, ok bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	e := c.entries[key]
	if e == nil {
		return value, false
	}
	e.unlink()
	c.pushFront(e)
	return e.value, true
}

// Put keeps a value that takes about size bytes, unless it is larger than half of the limit.
func (c *Cache[K, V]) Put(key K, value V, size int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.put(key, value, size+overhead)
}

// Offer keeps a value if there is room for it without forgetting another: who reads everything once would leave nothing else.
func (c *Cache[K, V]) Offer(key K, value V, size int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.size+size+overhead <= c.limit {
		c.put(key, value, size+overhead)
	}
}

// overhead is roughly what an entry takes beside its value.
const overhead = 100

// Delete forgets a value.
func (c *Cache[K, V]) Delete(key K) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.remove(c.entries[key])
}

func (c *Cache[K, V]) put(key K, value V, size int) {
	c.remove(c.entries[key])
	if size > c.limit/2 {
		return
	}
	for c.size+size > c.limit {
		c.remove(c.root.prev)
	}
	e := &entry[K, V]{key: key, value: value, size: size}
	c.entries[key] = e
	c.size += size
	c.pushFront(e)
	if !c.aging {
		c.aging = true
		time.AfterFunc(Idle, c.age)
	}
}

func (c *Cache[K, V]) remove(e *entry[K, V]) {
	if e != nil {
		e.unlink()
		delete(c.entries, e.key)
		c.size -= e.size
	}
}

func (c *Cache[K, V]) pushFront(e *entry[K, V]) {
	e.prev, e.next, e.period = &c.root, c.root.next, c.period
	e.prev.next, e.next.prev = e, e
}

func (e *entry[K, V]) unlink() { e.prev.next, e.next.prev = e.next, e.prev }

// age drops the entries that were not used since its last call, and runs again while any are left.
func (c *Cache[K, V]) age() {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := len(c.entries)
	for len(c.entries) > 0 && c.root.prev.period < c.period {
		c.remove(c.root.prev)
	}
	if len(c.entries) <= before/2 { // a map never shrinks by itself
		c.entries = maps.Collect(maps.All(c.entries))
	}
	c.period++
	if c.aging = len(c.entries) > 0; c.aging {
		time.AfterFunc(Idle, c.age)
	}
}
