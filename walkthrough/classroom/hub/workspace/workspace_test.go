package workspace

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/libp2p/go-yamux/v5"
)

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// container serves a handler, and returns a function that connects to it after sending the rest of an earlier session.
func container(t *testing.T, handler http.HandlerFunc) (connect func(leftover string) *Client) {
	stdin, toContainer := io.Pipe()
	fromContainer, stdout, err := os.Pipe() // buffered, as an engine's stream is
	check(t, err)
	t.Cleanup(func() {
		_ = toContainer.Close()
		_ = stdout.Close()
		_ = fromContainer.Close()
	})
	go func() { _ = accept(stdin, stdout, func(s *yamux.Session) { _ = http.Serve(s, handler) }) }()
	attached := make(chan *io.PipeWriter, 2)
	go func() { // the engine sends output to the latest attachment
		to := <-attached
		for buffer := make([]byte, 4096); ; {
			n, err := fromContainer.Read(buffer)
			if err != nil {
				return
			}
			if len(attached) > 0 {
				to = <-attached
			}
			_, _ = to.Write(buffer[:n])
		}
	}()
	return func(leftover string) *Client {
		from, to := io.Pipe()
		attached <- to
		_, err := io.WriteString(toContainer, leftover)
		check(t, err)
		c, err := Connect(t.Context(), from, toContainer, func() { _ = from.Close() })
		check(t, err)
		t.Cleanup(c.Close)
		return c
	}
}

func TestNewSessionFollowsOneThatWasCutOff(t *testing.T) {
	connect := container(t, func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		_, _ = w.Write(body)
	})
	message := bytes.Repeat([]byte("\x10\x11\n#kuberow"), 50_000)
	for _, leftover := range []string{"", "AAAAAAAAAAEAABAA\nAAAAAA", "not base64"} {
		c := connect(leftover)
		got, err := c.Call(t.Context(), http.MethodPost, "/", message, 1<<20)
		if err != nil || !bytes.Equal(got, message) {
			t.Fatalf("after %q: got %d bytes, %v", leftover, len(got), err)
		}
		c.Close()
	}
}

func TestClientDistrustsTheContainer(t *testing.T) {
	c := container(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/endless", "/exercise/status":
			for _, err := w.Write(nil); err == nil; _, err = w.Write(make([]byte, 4096)) {
			}
		case "/redirect":
			w.Header().Set("Location", "/endless")
			http.Error(w, "\x1b[2Jmoved", http.StatusFound)
		case "/terminal":
			w.Header().Set(replayHeader, "999999999999")
		}
	})("")
	for path, want := range map[string]string{"/endless": "the container sent more than 100 bytes",
		"/redirect": `\x1b[2Jmoved`} {
		if _, err := c.Call(t.Context(), http.MethodGet, path, nil, 100); fmt.Sprint(err) != want {
			t.Errorf("%s: got %q, want %q", path, err, want)
		}
	}
	if _, err := c.Status(t.Context(), ""); err == nil {
		t.Error("an endless status was accepted")
	}
	if _, _, err := c.Terminal(t.Context()); err == nil {
		t.Error("a terminal without its announced output was accepted")
	}
}

func TestViewerGetsTheLastLinesOfOutput(t *testing.T) {
	o := newOutput()
	for i := range 100_000 {
		_, _ = fmt.Fprintf(o, "line %d\n", i)
	}
	server := httptest.NewServer(o)
	defer server.Close()
	response, err := server.Client().Get(server.URL)
	check(t, err)
	defer func() { _ = response.Body.Close() }()
	_, _ = fmt.Fprint(o, "new")
	var size int
	_, _ = fmt.Sscan(response.Header.Get(replayHeader), &size)
	got := make([]byte, size+len("new"))
	_, err = io.ReadFull(response.Body, got)
	check(t, err)
	if size > scrollback || !bytes.HasPrefix(got, []byte("line 9")) || !bytes.HasSuffix(got, []byte("line 99999\nnew")) {
		t.Errorf("got %d bytes: %.20q ... %q", size, got, got[len(got)-20:])
	}
}

func TestHomeIsRestored(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("containers run Linux")
	}
	home := t.TempDir()
	restored := t.TempDir()
	check(t, os.CopyFS(home, fstest.MapFS{
		"lab/run.sh":                  {Data: []byte("#!/bin/sh"), Mode: 0o700},
		"lab/.kuberow/cluster.db-wal": {Data: []byte("commits")},
		"lab/.kuberow/cluster.db-shm": {}, "lab/.kuberow/cache/discovery": {},
	}))
	check(t, os.Symlink("/kuberow", filepath.Join(home, "kubectl")))
	if err := pack(io.Discard, home, 10); err == nil || !strings.Contains(err.Error(), "lab/run.sh") {
		t.Errorf("got %v, want an error that names the file beyond the limit", err)
	}
	archive, err := compressAfter(100, func(out io.Writer) error { return pack(out, home, 100) })
	check(t, err)
	check(t, unpack(archive, restored))
	kept, _ := filepath.Glob(filepath.Join(restored, "lab/.kuberow/*"))
	wal, _ := os.ReadFile(filepath.Join(restored, "lab/.kuberow/cluster.db-wal"))
	link, _ := os.Readlink(filepath.Join(restored, "kubectl"))
	script, err := os.Stat(filepath.Join(restored, "lab/run.sh"))
	check(t, err)
	if len(kept) != 1 || string(wal) != "commits" || link != "/kuberow" || script.Mode()&0o100 == 0 {
		t.Errorf("got %v with %q, a link to %q, and mode %v", kept, wal, link, script.Mode())
	}
}

func TestMissingConfinementIsReported(t *testing.T) {
	const status, mounts, cgroup = "proc/self/status", "proc/self/mounts", "sys/fs/cgroup/"
	confined := map[string]string{
		status:           "Uid:\t20001\t20001\nCapBnd:\t0000000000000000\nNoNewPrivs:\t1\n",
		mounts:           "overlay / overlay ro,relatime 0 0\ntmpfs /tmp tmpfs rw,size=65536k 0 0\n",
		"proc/net/route": "Iface\tDestination\n", "proc/meminfo": "SwapTotal:  2048 kB\n",
		cgroup + "memory.max": "1000\n", cgroup + "memory.swap.max": "0\n",
		cgroup + "pids.max": "100\n", cgroup + "cpu.max": "50000 100000\n",
	}
	for _, c := range []struct{ file, text, want string }{
		{status, confined[status], "<nil> <nil>"},
		{status, "Uid:\t0\t0\n", "runs as root"},
		{status, "Uid:\t1\nCapBnd:\t00000000a80425fb\n", "has capabilities"},
		{status, "Uid:\t1\nNoNewPrivs:\t0\n", "can gain privileges"},
		{mounts, "/dev/vda /data ext4 rw,relatime 0 0\n", "/data is writable"},
		{"proc/net/route", "Iface\tDestination\neth0\t00000000\n", "network (eth0)"},
		{cgroup + "memory.max", "max\n", "memory is not limited"},
		{cgroup + "memory.max", "1001\n", "memory is not limited"},
		{cgroup + "memory.swap.max", "", "swap space is not limited"},
		{cgroup + "pids.max", "", "processes is not limited"},
		{cgroup + "cpu.max", "max 100000\n", "CPU time is not limited"},
	} {
		files := maps.Clone(confined)
		root := fstest.MapFS{}
		files[c.file] = c.text
		for name, text := range files {
			root[name] = &fstest.MapFile{Data: []byte(text)}
		}
		got := fmt.Sprint(checkIsolation(root), checkLimits(root, Limits{Memory: 1000, Processes: 100, CPUs: 0.5}))
		if !strings.Contains(got, c.want) {
			t.Errorf("%s with %q: got %s, want %s", c.file, c.text, got, c.want)
		}
	}
}
