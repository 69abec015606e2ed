package sqlstore_test

import (
	"context"
	"path/filepath"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"kuberow/sqlstore"
)

// waitingContext reports when a function first asks for Done, as it does just before it blocks.
type waitingContext struct {
	context.Context
	waits func()
}

func (c waitingContext) Done() <-chan struct{} {
	c.waits()
	return c.Context.Done()
}

func TestCloseReleasesEveryWaiter(t *testing.T) {
	watch := func(from, to string) func(context.Context, *db) error {
		return func(ctx context.Context, d *db) error {
			w := d.Watch(from, to, d.Revision())
			defer w.Stop()
			if _, err := w.Poll(context.Background()); err != nil { // so that Next has nothing to read
				return err
			}
			_, err := w.Next(ctx)
			return err
		}
	}
	for name, wait := range map[string]func(context.Context, *db) error{
		"revision":         func(ctx context.Context, d *db) error { return d.Wait(ctx, d.Revision()) },
		"watch of a key":   watch("/a/b", ""),
		"watch of a range": watch("/a/", sqlstore.PrefixEnd("/a/")),
	} {
		t.Run(name, func(t *testing.T) {
			d := open(t)
			d.do(txn(put("/a/b", "1")))
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			waiting := make(chan struct{})
			released := make(chan error, 1)
			go func() { released <- wait(waitingContext{ctx, sync.OnceFunc(func() { close(waiting) })}, d) }()
			select {
			case <-waiting:
			case err := <-released:
				t.Fatalf("returned %v without waiting", err)
			}
			if err := d.Close(); err != nil {
				t.Fatal(err)
			}
			wantCode(t, <-released, sqlstore.CodeClosed)
		})
	}
}

// A closed store must not report an empty result, or a write that it did not make. Reflection includes new methods.
func TestEveryMethodOfAClosedStoreFails(t *testing.T) {
	// These have nothing left to do, or have their answer in memory.
	succeeding := []string{"Changes", "CheckPlace", "Close", "HistorySince", "SyncCommits", "TendWAL", "WatchWAL"}
	d := open(t)
	d.do(txn(put("/a/b", "1")))
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	for method, function := range reflect.ValueOf(d.Store).Methods() {
		results := function.Type().NumOut()
		canFail := results > 0 && function.Type().Out(results-1) == reflect.TypeFor[error]()
		if !canFail || slices.Contains(succeeding, method.Name) {
			continue
		}
		t.Run(method.Name, func(t *testing.T) {
			var arguments []reflect.Value
			for parameter := range function.Type().Ins() {
				arguments = append(arguments, argumentOf(t, parameter, d.Revision()))
			}
			if function.Type().IsVariadic() {
				arguments = arguments[:len(arguments)-1]
			}
			if function.Call(arguments)[results-1].IsNil() {
				t.Error("it returned no error")
			}
		})
	}
}

func argumentOf(t *testing.T, parameter reflect.Type, revision int64) reflect.Value {
	switch parameter {
	case reflect.TypeFor[context.Context]():
		return reflect.ValueOf(t.Context())
	case reflect.TypeFor[string]():
		return reflect.ValueOf(filepath.Join(t.TempDir(), "key or file"))
	case reflect.TypeFor[int64]():
		return reflect.ValueOf(revision)
	case reflect.TypeFor[int]():
		return reflect.ValueOf(1)
	}
	return reflect.Zero(parameter)
}
