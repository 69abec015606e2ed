package nodes

import (
	"os"
	"path/filepath"
	"testing"
	"time"

	"kuberow/simulator/podstore"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func memberDirs(t *testing.T) (dirs []string) {
	parent := t.TempDir()
	for _, name := range []string{"1", "2", "3"} {
		dir := filepath.Join(parent, name)
		must(t, os.Mkdir(dir, 0o700))
		must(t, os.WriteFile(filepath.Join(dir, "cluster.db"), nil, 0o600))
		dirs = append(dirs, dir)
	}
	return dirs
}

// lead returns the new leader's store, and checks the content of its volume "v".
func lead(t *testing.T, dir, want string) *podstore.Scratch {
	t.Helper()
	_, err := takeScratchFiles(dir)
	must(t, err)
	s := &podstore.Scratch{Path: filepath.Join(dir, podstore.ScratchFile)}
	all, err := s.Load()
	must(t, err)
	if got := string(all["v"].Memory); got != want {
		t.Errorf("member %s has %q, want %q", filepath.Base(dir), got, want)
	}
	return s
}

func save(s *podstore.Scratch, text string) error {
	return s.Save(map[string]podstore.Changes{"v": {Memory: []byte(text)}}, nil)
}

func TestOnlyTheLatestLeaderSavesFiles(t *testing.T) {
	dirs := memberDirs(t)
	first := lead(t, dirs[0], "")
	second := lead(t, dirs[1], "")
	must(t, save(second, "second"))
	must(t, save(lead(t, dirs[2], "second"), "third"))
	if save(first, "stale") == nil || save(second, "stale") == nil {
		t.Error("an earlier leader could save")
	}
	if !lostScratchFiles(dirs[0]) || lostScratchFiles(dirs[2]) {
		t.Error("the wrong member counts as replaced")
	}
	lead(t, dirs[0], "third")
	lead(t, dirs[0], "third")
}

func TestStaleFileOfAnEarlierBuildNeverReturns(t *testing.T) {
	dirs := memberDirs(t)
	for i, base64 := range []string{"b2xk", "bmV3", "b2xk"} {
		path := filepath.Join(dirs[i], podstore.OldScratchFile)
		must(t, os.WriteFile(path, []byte(`{"v": {"memory": "`+base64+`"}}`), 0o600))
		written := time.Unix(int64(1000+i%2), 0)
		must(t, os.Chtimes(path, written, written))
	}
	must(t, save(lead(t, dirs[0], "new"), "newer"))
	lead(t, dirs[2], "newer")
}
