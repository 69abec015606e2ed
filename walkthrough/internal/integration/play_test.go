package integration

import (
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kuberow/cli"
	"kuberow/server/datadir"
	"kuberow/walkthrough/classroom/play"
)

// TestMain lets this binary be what lies on the desk.
func TestMain(m *testing.M) {
	if slices.Contains(cli.Names, cli.Called()) {
		os.Exit(cli.Run(os.Args, cli.StandardStreams()))
	}
	os.Exit(m.Run())
}

func open(t *testing.T, dir string) *play.Desk {
	t.Helper()
	d, err := play.Open(t.Context(), play.Options{Dir: dir})
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// closed ends the desk and looks whether its file is sound.
func closed(t *testing.T, d *play.Desk) {
	t.Helper()
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	var told strings.Builder
	if err := datadir.Check(t.Context(), filepath.Join(d.Dir(), ".kuberow"), &told); err != nil {
		t.Errorf("%v\n%s", err, &told)
	}
}

func typed(t *testing.T, d *play.Desk, line string, wantStatus int) string {
	t.Helper()
	output, status, err := d.Type(t.Context(), line)
	if err != nil || status != wantStatus {
		t.Fatalf("%s: status %d, %v\n%s", line, status, err, output)
	}
	return output
}

func TestWhatATypedLineCausedIsThereWhenItReturns(t *testing.T) {
	dir := t.TempDir()
	d := open(t, dir)
	typed(t, d, `kubectl create deployment web --image=nginx --replicas=2`, 0)
	if got := typed(t, d, `sqlite3 -box .kuberow/cluster.db "SELECT ready FROM deployments
	  WHERE name = 'web'"`, 0); !strings.Contains(got, "2/2") {
		t.Errorf("web is not ready:\n%s", got)
	}
	if got := typed(t, d, `kubectl get pod nobody`, 1); !strings.Contains(got, "NotFound") {
		t.Errorf("the terminal shows %q", got)
	}
	closed(t, d)

	d = open(t, dir) // it goes on where it was
	if got := typed(t, d, `kuberow kubectl get deployment web`, 0); !strings.Contains(got, "2/2") {
		t.Errorf("web is gone:\n%s", got)
	}
	closed(t, d)
}

func TestATemporaryDeskLeavesNothingBehind(t *testing.T) {
	d := open(t, "")
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(d.Dir()); !os.IsNotExist(err) {
		t.Errorf("%s is still there: %v", d.Dir(), err)
	}
}

func TestALineIsWhatEveryShellUnderstands(t *testing.T) {
	got, err := play.Words(`sqlite3 -box a.db "SELECT 'it''s'
  FROM x"  'a b'`)
	if want := []string{"sqlite3", "-box", "a.db", "SELECT 'it''s'\n  FROM x", "a b"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("%q, %v", got, err)
	}
	for _, line := range []string{`kubectl get pods | wc`, `kubectl get $POD`, `A=1 kubectl`, `kubectl get "$(x)"`, `kubectl get pods >x`, `kubectl get 'pods`, ``} {
		if words, err := play.Words(line); err == nil {
			t.Errorf("%s is taken for %q", line, words)
		}
	}
}

func TestNamesDifferFromSeedToSeed(t *testing.T) {
	names := play.Names{"heron": {OneOf: []string{"heron", "otter", "raven"}}, "web": {OneOf: []string{"heron", "otter", "raven"}}}
	const text = "web-1 and webs, heron. Heron/heron"
	if got := names.Choose("", nil).Replace(text); got != text {
		t.Errorf("without a seed it is %q", got)
	}
	seen := map[string]bool{}
	for _, seed := range strings.Split("abcdefghijkl", "") {
		got := names.Choose(seed, nil).Replace(text)
		if again := names.Choose(seed, nil).Replace(text); again != got {
			t.Errorf("%s gives %q and %q", seed, got, again)
		}
		var web, heron string
		if words := strings.Fields(got); len(words) == 5 {
			web, heron = strings.TrimSuffix(words[0], "-1"), strings.TrimSuffix(words[3], ".")
		}
		if got != web+"-1 and webs, "+heron+". Heron/"+heron || web == heron {
			t.Errorf("%s gives %q", seed, got)
		}
		seen[got] = true
	}
	if len(seen) < 2 {
		t.Errorf("all seeds give %v", seen)
	}
}

// Somebody comes back the next day, and another program has the port where a member listened for the others.
func TestMembersFindEachOtherWhereverTheyListen(t *testing.T) {
	if testing.Short() {
		t.Skip("make test-all runs this")
	}
	o := play.Options{Dir: t.TempDir(), Members: 3}
	d, err := play.Open(t.Context(), o)
	if err != nil {
		t.Fatal(err)
	}
	typed(t, d, `kubectl create configmap before`, 0)
	var old string
	if err := d.Database().Get(&old, `SELECT peer_url FROM raft_member WHERE id = 2`); err != nil {
		t.Fatal(err)
	}
	d.Close()
	other, err := net.Listen("tcp", strings.TrimPrefix(old, "https://"))
	if err != nil {
		t.Fatal(err)
	}
	defer other.Close()
	if d, err = play.Open(t.Context(), o); err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	typed(t, d, `kubectl --kubeconfig .kuberow/2/kubeconfig get configmap before`, 0)
	var now string
	if err := d.Database().Get(&now, `SELECT peer_url FROM raft_member WHERE id = 2`); err != nil || now == old {
		t.Errorf("member 2 is said to listen at %s (%v), where another program does", now, err)
	}
	if err := d.Check(t.Context()); err != nil {
		t.Error(err)
	}
}

func TestTheMembersOfADeskAgreeWhenALineReturns(t *testing.T) {
	d, err := play.Open(t.Context(), play.Options{Dir: t.TempDir(), Members: 3})
	if err != nil {
		t.Fatal(err)
	}
	defer d.Close()
	typed(t, d, `kubectl --kubeconfig .kuberow/2/kubeconfig create configmap here`, 0)
	for _, member := range []string{"", "/1", "/2", "/3"} { // without a number it is the first
		if got := typed(t, d, `kuberow sql --data-dir .kuberow`+member+` "SELECT name FROM configmaps WHERE name = 'here'"`, 0); !strings.Contains(got, "here") {
			t.Errorf("member %q does not know of it:\n%s", member, got)
		}
	}
	if err := d.Check(t.Context()); err != nil {
		t.Error(err)
	}
}
