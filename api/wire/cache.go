package wire

import (
	"fmt"
	"runtime/debug"
	"sync"
	"sync/atomic"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
	"kuberow/sqlstore/cache"
)

// Cache holds decoded objects of kv rows. They are shared by everybody who reads: DeepCopy before changing one.
// They carry their resourceVersion and no managedFields.
//
// An object takes three times the memory of its JSON. So one that was only written, or that a write replaced, is kept
// just long enough for watchers and controllers to see the change.
type Cache struct {
	requested *cache.Cache[cacheKey, cached] // objects that a reader asked for, until they expire or Put replaces them
	recent    *cache.Cache[cacheKey, cached] // all others
	siblings  *siblings

	expected *sync.Map // from the first byte of a value that is being written to a channel; see Expect
	detector atomic.Pointer[mutationDetector]
}

type cached struct {
	obj      runtime.Object
	size     int // of its JSON
	replaced bool
}

// cacheKey is a kv.id. A row that is older than its custom resource's definition means something else after each change of it.
type cacheKey struct{ id, since int64 }

func keyOf(res *kinds.Resource, id int64) cacheKey {
	if res != nil && id < res.Since {
		return cacheKey{id, res.Since}
	}
	return cacheKey{id, 0}
}

// The limits count the JSON behind the objects.
const (
	requestedBytes = 768 << 20 // Kubernetes supports 150,000 pods
	recentBytes    = 2 << 20
)

// NewCache makes an empty one. Where GOMEMLIMIT is set, the objects may have about a third of it.
func NewCache() *Cache {
	return &Cache{
		requested: cache.New[cacheKey, cached](int(min(requestedBytes, debug.SetMemoryLimit(-1)/8))),
		recent:    cache.New[cacheKey, cached](recentBytes),
		siblings:  newSiblings(),
		expected:  new(sync.Map),
	}
}

// Object decodes the value of a row, or finds it decoded.
func (c *Cache) Object(kv *sqlstore.KV, res *kinds.Resource) (runtime.Object, error) {
	if obj, ok := c.Find(res, kv.ID); ok {
		return obj, nil
	}
	obj, err := Decoded(kv, res)
	if err != nil {
		return nil, err
	}
	c.keep(c.requested, kv, res, obj)
	return obj, nil
}

// Transient is Object for a caller that will not ask for the row again, such as a watch or an update.
func (c *Cache) Transient(kv *sqlstore.KV, res *kinds.Resource) (runtime.Object, error) {
	if obj, ok := c.Peek(res, kv.ID); ok {
		return obj, nil
	}
	obj, err := Decoded(kv, res)
	if err != nil {
		return nil, err
	}
	c.keep(c.briefly(len(kv.Value)), kv, res, obj)
	return obj, nil
}

// Peek is Find for a caller that will not ask for the row again.
func (c *Cache) Peek(res *kinds.Resource, id int64) (runtime.Object, bool) {
	if res.Outline != nil {
		return nil, false
	}
	e, ok := c.recent.Get(keyOf(res, id))
	if !ok {
		e, ok = c.requested.Get(keyOf(res, id))
	}
	return e.obj, ok
}

// Find gives the object of kv row id when all of it is known.
func (c *Cache) Find(res *kinds.Resource, id int64) (runtime.Object, bool) {
	if res != nil && res.Outline != nil {
		return nil, false
	}
	return c.FindOutline(res, id)
}

// Outline is Object for who needs the outline only.
func (c *Cache) Outline(kv *sqlstore.KV, res *kinds.Resource) (runtime.Object, error) {
	if obj, ok := c.FindOutline(res, kv.ID); ok {
		return obj, nil
	}
	c.awaitPut(kv.Value)
	obj, err := c.Object(kv, res)
	if err == nil && res.Outline != nil {
		obj = res.Outline(obj)
	}
	return obj, err
}

// FindOutline is Find for who needs the outline only.
func (c *Cache) FindOutline(res *kinds.Resource, id int64) (runtime.Object, bool) {
	key := keyOf(res, id)
	e, ok := c.requested.Get(key)
	if !ok {
		if e, ok = c.recent.Get(key); ok && !e.replaced {
			c.requested.Put(key, e, e.size)
			c.recent.Delete(key)
		}
	}
	return e.obj, ok
}

// Expect announces a Put for a value that is about to be proposed. Controllers often see a commit before its writer
// resumes, and would each decode their own copy. The writer calls done after Put, or when the write has failed.
func (c *Cache) Expect(value []byte) (done func()) {
	put := make(chan struct{})
	c.expected.Store(&value[0], put)
	return func() {
		c.expected.Delete(&value[0])
		close(put)
	}
}

// awaitPut waits only briefly: a row that has the very memory of a proposal shows that it has been applied.
func (c *Cache) awaitPut(value []byte) {
	if len(value) == 0 {
		return
	}
	if put, ok := c.expected.Load(&value[0]); ok {
		<-put.(chan struct{})
	}
}

// Put remembers the object that was just written as kv; it is shared from now on.
func (c *Cache) Put(kv *sqlstore.KV, res *kinds.Resource, obj runtime.Object) {
	previous := keyOf(res, kv.PrevID)
	e, ok := c.requested.Get(previous)
	if !ok {
		e, ok = c.recent.Get(previous)
	}
	if ok {
		e.replaced = true
		c.requested.Delete(previous)
		c.briefly(e.size).Put(previous, e, e.size)
	}
	c.keep(c.briefly(len(kv.Value)), kv, res, obj)
}

// briefly returns the cache for an object that is not needed for long. A large one would leave recent before every
// watcher has seen it.
func (c *Cache) briefly(size int) *cache.Cache[cacheKey, cached] {
	if size > recentBytes/8 {
		return c.requested
	}
	return c.recent
}

func (c *Cache) keep(in *cache.Cache[cacheKey, cached], kv *sqlstore.KV, res *kinds.Resource, obj runtime.Object) {
	if kv.ID == 0 { // a dry run has none
		return
	}
	if res.Outline != nil {
		obj = res.Outline(obj)
	}
	if pod, ok := obj.(*corev1.Pod); ok {
		c.siblings.deduplicate(pod, len(kv.Value))
	}
	if d := c.detector.Load(); d != nil {
		d.add(sharedObject{obj, *kv, res})
	}
	in.Put(keyOf(res, kv.ID), cached{obj: obj, size: len(kv.Value)}, len(kv.Value))
}

// Decoded decodes the value of a row. If the value is at fault, and not a conversion, the error is a *CorruptError.
func Decoded(kv *sqlstore.KV, res *kinds.Resource) (runtime.Object, error) {
	if err := CheckStoredForm(kv); err != nil {
		return nil, err
	}
	obj := res.Hub.New()
	err := decodeRow(kv.Value, obj)
	if err == nil {
		err = checkIdentity(kv, res, obj)
	}
	if err != nil {
		return nil, corrupt(kv, err)
	}
	if kv.ID != 0 && kv.ID < res.Since {
		if obj, err = res.Renew(obj); err != nil {
			return nil, fmt.Errorf("decode %s at revision %d: %w", kv.Key, kv.ModRevision, err)
		}
	}
	m, err := meta.Accessor(obj)
	if err != nil {
		return nil, fmt.Errorf("decode %s: %w", kv.Key, err)
	}
	m.SetResourceVersion(Revision(kv.ModRevision))
	return obj, nil
}
