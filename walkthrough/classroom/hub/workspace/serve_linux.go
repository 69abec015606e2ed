package workspace

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"sync"
	"time"

	"github.com/libp2p/go-yamux/v5"
	"golang.org/x/sys/unix"
)

// orphanTimeout is how long a container waits for a hub that was killed.
const orphanTimeout = 2 * time.Hour

// Serve handles the hub's requests until in is closed.
func Serve(in io.Reader, out io.Writer) error {
	if os.Getpid() != 1 { // it signals all processes, which must be those of a container
		return errors.New("only kuberow class serve can run this command")
	}
	if err := checkIsolation(os.DirFS("/")); err != nil {
		return fmt.Errorf("the container is not isolated: %w", err)
	}
	// This keeps other processes from opening the standard streams through /proc by accident.
	if err := unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0); err != nil {
		return err
	}
	reserveThreads()
	debug.SetGCPercent(20)
	log.SetOutput(io.Discard)
	t, err := openTerminal()
	if err != nil {
		return err
	}
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, unix.SIGTERM)
	go func() {
		<-stop
		t.terminate()
	}()
	handler := routes(t)
	var current sync.Mutex // held while a hub is attached
	orphaned := time.AfterFunc(orphanTimeout, func() { os.Exit(1) })
	return accept(in, out, func(session *yamux.Session) {
		current.Lock()
		defer current.Unlock()
		orphaned.Stop()
		_ = http.Serve(session, handler)
		orphaned.Reset(orphanTimeout)
	})
}

// reserveThreads starts idle threads. Go crashes if it cannot start one, as when the student has filled the process
// table.
func reserveThreads() {
	const spare = 8
	var started sync.WaitGroup
	started.Add(spare)
	for range spare {
		go func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			started.Done()
			started.Wait()
		}()
	}
	started.Wait()
}

func routes(t *terminal) http.Handler {
	mux := http.NewServeMux()
	mux.Handle("POST /check", withJSON(checkContainer))
	mux.Handle("POST /start", withJSON(t.start))
	t.addRoutes(mux)
	mux.Handle("PUT /home", handle(func(_ http.ResponseWriter, r *http.Request) error { return unpack(r.Body, Home) }))
	mux.Handle("GET /home", handle(func(w http.ResponseWriter, _ *http.Request) error {
		defer debug.FreeOSMemory()
		archive, err := compressAfter(used(Home), func(out io.Writer) error {
			return t.paused(func() error { return pack(out, Home, capacity(Home)) })
		})
		if err != nil {
			return err
		}
		_, err = archive.WriteTo(w)
		return err
	}))
	mux.Handle("/exercise/", http.StripPrefix("/exercise", &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.Out.URL.Scheme = "http"
			r.Out.URL.Host = "exercise"
		},
		Transport: ExerciseTransport(),
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) {
			http.Error(w, "the assignment is not running", http.StatusBadGateway)
		},
	}))
	return mux
}

func handle(f func(http.ResponseWriter, *http.Request) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := f(w, r); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}
}

func withJSON[T any](f func(T) error) http.HandlerFunc {
	return handle(func(_ http.ResponseWriter, r *http.Request) error {
		var value T
		if err := json.NewDecoder(r.Body).Decode(&value); err != nil {
			return err
		}
		return f(value)
	})
}

// checkContainer skips the cgroup if want has no memory limit.
func checkContainer(want Limits) (err error) {
	if want.Memory > 0 {
		err = checkLimits(os.DirFS("/"), want)
	}
	for _, dir := range []string{Home, "/tmp"} {
		if size := capacity(dir); size == 0 || size > want.Disk {
			err = errors.Join(err, fmt.Errorf("the size of %s is not limited", dir))
		}
		if unix.Access(dir, unix.W_OK) != nil {
			err = errors.Join(err, fmt.Errorf("%s is not writable; remove it from the image", dir))
		}
	}
	if unix.Access("/bin/sh", unix.X_OK) != nil {
		err = errors.Join(err, errors.New("the image has no /bin/sh"))
	}
	return err
}

// capacity returns the size of a file system, or 0 if it is unknown.
func capacity(dir string) int64 {
	var stat unix.Statfs_t
	_ = unix.Statfs(dir, &stat)
	return int64(stat.Blocks) * int64(stat.Bsize)
}

// used returns how many bytes of a file system are in use, or 0 if that is unknown.
func used(dir string) int64 {
	var stat unix.Statfs_t
	_ = unix.Statfs(dir, &stat)
	return int64(stat.Blocks-stat.Bfree) * int64(stat.Bsize)
}
