package wire

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/sqlstore"
)

// maxDetectedBytes bounds the rows that a mutationDetector retains, so that tests of large clusters stay fast.
const maxDetectedBytes = 8 << 20

// A mutationDetector retains cached objects with their rows, even after they have left the cache.
type mutationDetector struct {
	mu      sync.Mutex
	objects []sharedObject
	size    int
}

type sharedObject struct {
	obj runtime.Object
	kv  sqlstore.KV
	res *kinds.Resource
}

// DetectMutations is for tests. Its result reports the objects that were cached since, and no longer equal their rows.
func (c *Cache) DetectMutations() (check func() error) {
	d := &mutationDetector{}
	c.detector.Store(d)
	return d.check
}

func (d *mutationDetector) add(o sharedObject) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.size < maxDetectedBytes {
		d.size += len(o.kv.Value)
		d.objects = append(d.objects, o)
	}
}

func (d *mutationDetector) check() error {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, o := range d.objects {
		if err := o.check(); err != nil {
			return fmt.Errorf("%s at revision %d: %w", o.kv.Key, o.kv.ModRevision, err)
		}
	}
	return nil
}

func (o sharedObject) check() error {
	if o.kv.ID < o.res.Since { // decoding it may call a conversion webhook
		return nil
	}
	stored, err := Decoded(&o.kv, o.res)
	if err != nil {
		return err
	}
	if o.res.Outline != nil {
		stored = o.res.Outline(stored)
	}
	want, wantErr := json.Marshal(stored)
	got, gotErr := json.Marshal(o.obj)
	if !bytes.Equal(got, want) {
		return fmt.Errorf("the cached object was modified:\nrow:   %s\ncache: %s", want, got)
	}
	return errors.Join(wantErr, gotErr)
}
