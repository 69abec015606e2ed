package rest

import (
	"testing"
	"testing/synctest"
	"time"
)

// The times are those of nextBookmarkTime in k8s.io/apiserver/pkg/storage/cacher.
func TestBookmarkComesEveryMinuteAndJustBeforeTheEnd(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for left, want := range map[time.Duration]time.Duration{
			time.Hour:        time.Minute,
			10 * time.Second: 8 * time.Second,
			time.Second:      time.Minute, // never
		} {
			w := &watcher{deadline: time.Now().Add(left)}
			w.scheduleBookmark()
			if got := time.Until(w.due); got != want {
				t.Errorf("with %s left, the next bookmark is in %s, want %s", left, got, want)
			}
		}
	})
}
