package wire_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"kuberow/api/kinds"
	"kuberow/api/wire"
	"kuberow/sqlstore"
)

func TestCacheKeepsOnlyCurrentObjectsThatWereRequested(t *testing.T) {
	pods := &kinds.Resource{}
	pods.Hub = &kinds.Version{New: func() runtime.Object { return &corev1.Pod{} }}
	c := wire.NewCache()
	write := func(id, previous int64) {
		c.Put(&sqlstore.KV{ID: id, PrevID: previous, Value: []byte(podText)}, pods, &corev1.Pod{})
	}
	const written, watched, requested, replaced, replacement = 1, 2, 3, 4, 5
	write(written, 0)
	write(requested, 0)
	write(replaced, 0)
	if _, err := c.Transient(&sqlstore.KV{ID: watched, Value: []byte(podText)}, pods); err != nil {
		t.Fatal(err)
	}
	c.Find(pods, requested)
	c.Find(pods, replaced)
	write(replacement, replaced)
	if _, ok := c.Find(pods, replaced); !ok {
		t.Error("a replaced object is dropped before controllers have seen the change")
	}
	for id := range int64(5000) {
		write(100+id, 0)
	}
	for id, want := range map[int64]bool{written: false, watched: false, requested: true, replaced: false} {
		if _, got := c.Peek(pods, id); got != want {
			t.Errorf("row %d is cached: %t, want %t", id, got, want)
		}
	}
}
