package archive

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-git/go-git/v5/plumbing"
	"github.com/go-git/go-git/v5/plumbing/format/packfile"
)

func TestRepositoryReadsAsItsFolder(t *testing.T) {
	if _, err := exec.LookPath("git"); err != nil {
		t.Skip("cloning a file URL needs git")
	}
	dir := t.TempDir()
	random := rand.New(rand.NewPCG(1, 2))
	folders := []string{"", "a", "a/b c", ".hidden", "a/.hidden/d", "__MACOSX"}
	text := ""
	for i := range 60 { // similar files, which git sends as chains of deltas
		write(t, filepath.Join(dir, folders[random.IntN(len(folders))], fmt.Sprint(".", i)[i%2:]), text)
		text += fmt.Sprintln(random.Perm(20))
	}
	for _, command := range []string{"init", "add .", "-c user.name=a -c user.email=a@example.com commit -m a"} {
		git := exec.CommandContext(t.Context(), "git", strings.Fields(command)...)
		git.Dir = dir
		git.Env = append(os.Environ(), "GIT_CONFIG_GLOBAL="+os.DevNull)
		must(t, git.Run())
	}
	want, err := ReadDir(dir)
	must(t, err)
	got, err := Open(t.Context(), "file://"+filepath.ToSlash(dir))
	must(t, err)
	if got.Name != want.Name || !maps.EqualFunc(got.Files, want.Files, bytes.Equal) {
		t.Errorf("got %s with %q", got.Name, slices.Sorted(maps.Keys(got.Files)))
	}
}

func TestDeltaMayPrecedeItsBase(t *testing.T) {
	r := &testRepository{t: t}
	third := fileEntry("c", r.delta("22", "333", 3))
	second := fileEntry("b", r.delta("1", "22", 2))
	link := strings.Replace(r.file("link", "a"), "100644", "120000", 1)
	got := describe(Open(t.Context(), r.serve(r.file("a", "1")+second+third+link).URL+"/demo.git"))
	if want := `demo map["a":"1" "b":"22" "c":"333"]`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestPackfileIsRefusedBeforeItExpands(t *testing.T) {
	for name, c := range map[string]struct {
		want  error
		write func(*testRepository)
	}{
		"large file": {ErrCollectionTooLarge, func(r *testRepository) {
			r.write(plumbing.BlobObject, 700<<20, nil, "")
		}},
		"large delta":  {ErrCollectionTooLarge, func(r *testRepository) { r.delta("1", "2", 1<<63) }},
		"many objects": {ErrCollectionTooLarge, func(r *testRepository) { r.count = 1 << 31 }},
		"many deltas": {ErrCollectionTooLarge, func(r *testRepository) {
			for range 3 {
				r.delta("1", "2", 100<<20)
			}
		}},
		"false size of a delta": {packfile.ErrInvalidDelta, func(r *testRepository) { r.delta("1", "long", 1) }},
		"false size of a file": {packfile.ErrInflatedSizeMismatch, func(r *testRepository) {
			r.write(plumbing.BlobObject, 1, nil, "long")
		}},
	} {
		r := &testRepository{t: t}
		c.write(r)
		if _, err := OpenCollection(t.Context(), r.serve(r.file("a", "1")).URL); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

func TestTreesAreBounded(t *testing.T) {
	r := &testRepository{t: t}
	doubled := func(entries string, times int) string {
		for range times {
			entries = r.folder("a", entries) + r.folder("b", entries)
		}
		return entries
	}
	megabyte := r.file("f", strings.Repeat("x", 1<<20))
	for name, c := range map[string]struct {
		entries string
		want    error
	}{
		"at the limit":  {doubled(megabyte, 7), nil},
		"one byte more": {doubled(megabyte, 7) + r.file("g", "x"), ErrCollectionTooLarge},
		"empty files":   {doubled(r.file("f", ""), 15), ErrCollectionTooLarge},
		"empty folders": {doubled("", 40), ErrCollectionTooLarge},
		"hidden":        {r.folder(".cache", doubled(megabyte, 20)), nil},
		"long path":     {r.folder(strings.Repeat("x", maxPathBytes), megabyte), errLongPath},
		"missing file":  {fileEntry("f", plumbing.Hash{1}), errIncomplete},
	} {
		server := r.serve(c.entries)
		if _, err := OpenCollection(t.Context(), server.URL); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
		server.Close()
	}
	got := describe(Open(t.Context(), r.serve(r.folder("..", megabyte)).URL))
	if !strings.Contains(got, "leads outside") {
		t.Errorf("a folder named ..: got %.100s", got)
	}
}

func TestReferencesAreBoundedInEveryProtocol(t *testing.T) {
	advertise := func(w io.Writer) {
		hash := plumbing.Hash{1}.String()
		line := packet(hash + " refs/" + strings.Repeat("x", 60_000))
		_, err := io.WriteString(w, packet(hash+" HEAD\x00shallow"))
		for sent := 0; err == nil && sent < 2*maxReferenceBytes; sent += len(line) {
			_, err = io.WriteString(w, line)
		}
	}
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { advertise(w) }))
	defer web.Close()
	daemon, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	defer func() { must(t, daemon.Close()) }()
	go func() {
		if conn, err := daemon.Accept(); err == nil {
			advertise(conn)
			_, _ = io.Copy(io.Discard, conn)
			_ = conn.Close()
		}
	}()
	for _, from := range []string{web.URL, "git://" + daemon.Addr().String() + "/a"} {
		if _, err := Open(t.Context(), from); !errors.Is(err, errReferences) {
			t.Errorf("%s: got %v", from, err)
		}
	}
}

func TestSlowServerShowsProgressAndTimesOut(t *testing.T) {
	for bytesPerSecond, want := range []error{errSilent, errSlow} {
		synctest.Test(t, func(t *testing.T) {
			slow := &transfer{from: "https://ada:secret@example.com/a.git"}
			for i := range 2 * maxDownloadTime / time.Second {
				time.AfterFunc(i*time.Second, func() { slow.received.Add(int64(bytesPerSecond)) })
			}
			var progress strings.Builder
			_, err := slow.await(t.Context(), nil, &progress)
			if !errors.Is(err, want) || !strings.HasPrefix(progress.String(), "Downloading https://xxxxx@") {
				t.Errorf("got %v after %.100q, want %v", err, &progress, want)
			}
		})
	}
}

func TestErrorsAreShortAndHaveNoPassword(t *testing.T) {
	for _, status := range []int{200, 401, 404, 500} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if user, password, _ := r.BasicAuth(); !strings.Contains(user+password, "secret") {
				t.Error("the request has no credentials")
			}
			http.Error(w, strings.Repeat("<p>", 50_000), status)
		}))
		for range 2 {
			for _, user := range []string{"ada:secret", "secret", "ada:secret/", "ada:secret%", "ada:a@secret"} {
				from := "http://" + user + "@" + server.Listener.Addr().String() + "/a.git"
				_, err := Open(t.Context(), from)
				text := fmt.Sprint(Redact(from), err)
				if err == nil || strings.Contains(text, "secret") || strings.Contains(text, "<p><p>") {
					t.Errorf("status %d for %s: got %.400s", status, user, text)
				}
			}
			server.Close() // the second round fails to connect
		}
	}
}

func TestOneDownloadServesBothLimits(t *testing.T) {
	r := &testRepository{t: t}
	from := r.serve(r.file("a", strings.Repeat("x", maxBytes+1))).URL
	ctx := DownloadOnce(t.Context())
	if _, err := Open(ctx, from); !errors.Is(err, ErrTooLarge) {
		t.Errorf("as a lesson: got %v", err)
	}
	_, err := OpenCollection(ctx, from)
	if err != nil || r.downloads.Load() != 1 {
		t.Errorf("as a course: got %v after %d downloads", err, r.downloads.Load())
	}
}

func TestOfflineCopyIsUsedOnlyWhereAllowed(t *testing.T) {
	for _, variable := range []string{"HOME", "XDG_CONFIG_HOME", "AppData"} {
		t.Setenv(variable, t.TempDir())
	}
	r := &testRepository{t: t}
	server := r.serve(r.folder("only", r.file("task", "1")))
	from := server.URL + "/demo.git"
	for _, when := range []string{"online", "offline"} {
		if got := describe(Open(AllowOffline(t.Context()), from, "task")); got != `demo map["only/task":"1"]` {
			t.Errorf("%s: got %s", when, got)
		}
		server.Close()
	}
	if _, err := Open(t.Context(), from); err == nil {
		t.Error("the copy was used without AllowOffline")
	}
	if _, err := Open(AllowOffline(t.Context()), server.URL+"/other.git"); err == nil {
		t.Error("the copy was used for another repository")
	}
}

func TestOnlyTheOldestCopiesArePruned(t *testing.T) {
	t.Chdir(t.TempDir())
	newest := strings.Repeat("a", 64) + ".zip"
	for i, name := range []string{"mine.zip", strings.Repeat("b", 64) + ".zip", newest} {
		write(t, name, "123")
		must(t, os.Chtimes(name, time.Time{}, time.Now().Add(time.Duration(i)*time.Hour)))
	}
	must(t, pruneCopies(".", 5))
	if got, err := filepath.Glob("*"); !slices.Equal(got, []string{newest, "mine.zip"}) {
		t.Errorf("got %q, %v", got, err)
	}
}
