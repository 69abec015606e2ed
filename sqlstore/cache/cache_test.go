package cache_test

import (
	"testing"
	"testing/synctest"
	"time"

	"kuberow/sqlstore/cache"
)

// held counts which of the keys up to n are there. Asking is a use.
func held(c *cache.Cache[int, string], n int) (count int) {
	for i := range n {
		if v, ok := c.Get(i); ok && v == "v" {
			count++
		}
	}
	return count
}

// TestLimit: more than fits is not kept, and what is used outlives what is not.
func TestLimit(t *testing.T) {
	c := cache.New[int, string](100_000)
	for i := range 1000 {
		c.Put(i, "v", 900)
		if _, ok := c.Get(0); !ok {
			t.Fatalf("a value that is used all the time is gone after %d others", i)
		}
	}
	if n := held(c, 1000); n != 100 {
		t.Errorf("%d values of 1000 bytes fit into 100000", n)
	}
	for range 1000 {
		c.Put(2000, "v", 900)
	}
	if n := held(c, 1000); n != 99 {
		t.Errorf("writing one value again and again left %d others", n)
	}
	c.Put(0, "v", 1)
	c.Put(1, "v", 1)
	c.Put(2, "v", 1)
	c.Delete(1)
	c.Put(2, "larger than half", 50_001)
	if n := held(c, 3); n != 1 {
		t.Errorf("%d of the first three values are left, want the one that was neither deleted nor replaced by what is too large", n)
	}
}

// TestIdle: what nobody asks for is forgotten, and then nothing runs any more.
func TestIdle(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := cache.New[int, string](1 << 20)
		for i := range 10 {
			c.Put(i, "v", 1)
		}
		for range 5 {
			time.Sleep(cache.Idle - time.Second)
			c.Get(0)
		}
		if n := held(c, 10); n != 1 {
			t.Errorf("%d values are left, want the one that was used", n)
		}
		time.Sleep(2*cache.Idle + time.Second)
		if n := held(c, 10); n != 0 {
			t.Errorf("%d values are left, want none", n)
		}
	})
}

// TestOffer: what is offered fills the room there is, and sends nothing away.
func TestOffer(t *testing.T) {
	c := cache.New[int, string](100_000)
	for i := range 10 {
		c.Put(i, "v", 900)
	}
	for i := range 1000 {
		c.Offer(10+i, "v", 900)
	}
	if n := held(c, 10); n != 10 {
		t.Errorf("%d of 10 values are left", n)
	}
	if n := held(c, 1010); n != 100 {
		t.Errorf("%d values of 1000 bytes fit into 100000", n)
	}
}
