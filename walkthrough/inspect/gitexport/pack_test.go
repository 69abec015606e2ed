package gitexport_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/gitexport"
)

// Git checks every hash, delta and index entry, and the order of each tree.
func TestGitReadsThePacks(t *testing.T) {
	s := newSource(t, 1)
	dir := t.TempDir()
	r := rand.New(rand.NewPCG(1, 2))
	want := map[string]string{}
	long := strings.Repeat("n", 240) // so that a tree is larger than one copy instruction
	for i := range 700 {
		namespace := []string{"a", "a-b", "a0"}[r.IntN(3)]
		name := fmt.Sprint("n", r.IntN(3))
		if i < 300 {
			namespace = "a"
			name = fmt.Sprint(long, r.Int())[:249]
		}
		path := namespace + "/configmaps/" + name + ".yaml"
		if want[path] != "" && r.IntN(3) == 0 {
			s.delete("configmaps/" + namespace + "/" + name)
			delete(want, path)
			continue
		}
		want[path] = strings.Repeat("x", r.IntN(300)) + fmt.Sprint("v", i)
		s.put("configmaps", namespace, name, want[path])
		if i == 500 {
			s.export(dir)
		}
	}
	leftover := filepath.Join(".git", "objects", "pack", ".kuberow-KILLED")
	writeFile(t, dir, leftover, "PACK")
	s.export(dir)
	if _, err := os.Stat(filepath.Join(dir, leftover)); err == nil {
		t.Errorf("%s is left", leftover)
	}
	wantClean(t, dir)
	indexes, err := filepath.Glob(filepath.Join(dir, ".git", "objects", "pack", "*.idx"))
	check(t, err)
	chains := runGit(t, dir, append([]string{"verify-pack", "-s"}, indexes...)...)
	if !strings.Contains(chains, "= 50:") || strings.Contains(chains, "= 51:") {
		t.Errorf("want chains of up to 50 deltas:\n%s", chains)
	}
	if got := strings.Fields(runGit(t, dir, "ls-files")); len(got) != len(want) {
		t.Errorf("got %d files, want %d", len(got), len(want))
	}
	files := contents(t, dir)
	for path, data := range want {
		if !strings.HasPrefix(files[path], "data: "+data+"\n") {
			t.Errorf("%s has %q, want the data %s", path, files[path], data)
		}
	}
}

// BenchmarkExport exports ten versions of each of 200 objects.
func BenchmarkExport(b *testing.B) {
	s := newSource(b, 1)
	for i := range 2000 {
		s.put("configmaps", "default", fmt.Sprint("c", i%200), map[string]any{"n": i, "text": strings.Repeat("word ", 200)})
	}
	for b.Loop() {
		_, err := gitexport.Export(b.Context(), s.Reader(), b.TempDir(), gitexport.Options{})
		check(b, err)
	}
}
