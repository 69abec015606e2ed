package podstore

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strconv"
	"testing"
	"time"
)

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func loadScratch(t *testing.T, dataDir string) (*Scratch, map[string]Changes) {
	t.Helper()
	s := &Scratch{Path: filepath.Join(dataDir, ScratchFile)}
	all, err := s.Load()
	noError(t, err)
	return s, all
}

func wantScratch(t *testing.T, dataDir string, want map[string]Changes) {
	t.Helper()
	if _, got := loadScratch(t, dataDir); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func volumeWith(text string) Changes {
	return Changes{Files: []File{{Path: "f", Type: "file", Content: []byte(text)}}, Removed: []string{"gone"}}
}

func writeOldScratch(t *testing.T, dataDir string, all map[string]Changes) {
	text, err := json.Marshal(all)
	noError(t, err)
	noError(t, os.WriteFile(filepath.Join(dataDir, OldScratchFile), text, 0o600))
}

func TestScratchMovesWithItsDataDirectory(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "a ?#%")
	noError(t, os.Mkdir(dir, 0o700))
	s, _ := loadScratch(t, dir)
	want := map[string]Changes{"a": {Files: []File{{Path: "not UTF-8: \xff"}}}, "b": {Memory: []byte("keys")}}
	noError(t, s.Save(want, nil))
	noError(t, os.Rename(dir, dir+"moved"))
	if s.Save(nil, []string{"a"}) == nil {
		t.Error("a save to the old place succeeded")
	}
	wantScratch(t, dir+"moved", want)
}

func TestOldScratchFileIsKeptUntilItIsConverted(t *testing.T) {
	dir := t.TempDir()
	want := map[string]Changes{"a": volumeWith("old"), "b": volumeWith("old")}
	writeOldScratch(t, dir, want)
	obstacle := filepath.Join(dir, ScratchFile)
	noError(t, os.MkdirAll(obstacle, 0o700))
	s, _ := loadScratch(t, dir)
	change := map[string]Changes{"a": volumeWith("new")}
	if s.Save(change, nil) == nil {
		t.Error("the save succeeded without a database")
	}
	wantScratch(t, dir, want)

	noError(t, os.Remove(obstacle))
	noError(t, s.Save(change, nil))
	want["a"] = change["a"]
	wantScratch(t, dir, want)
}

// An earlier build has run since the database was written.
func TestOldScratchFileReplacesTheDatabase(t *testing.T) {
	dir := t.TempDir()
	s, _ := loadScratch(t, dir)
	noError(t, s.Save(map[string]Changes{"a": volumeWith("stale"), "b": volumeWith("stale")}, nil))
	want := map[string]Changes{"a": volumeWith("newer")}
	writeOldScratch(t, dir, want)
	wantScratch(t, dir, want)
	wantScratch(t, dir, want)
}

func TestDamagedScratchFilesAreReportedAndKept(t *testing.T) {
	for _, name := range []string{OldScratchFile, ScratchFile} {
		dir := t.TempDir()
		path := filepath.Join(dir, name)
		text := bytes.Repeat([]byte("the user's notes\n"), 100)
		noError(t, os.MkdirAll(filepath.Dir(path), 0o700))
		noError(t, os.WriteFile(path, text, 0o600))
		s := &Scratch{Path: filepath.Join(dir, ScratchFile)}
		if _, err := s.Load(); err == nil {
			t.Errorf("%s: Load succeeded", name)
		}
		if err := s.Save(map[string]Changes{"a": {}}, nil); (err != nil) != (name == ScratchFile) {
			t.Errorf("%s: Save returned %v", name, err)
		}
		if got, err := os.ReadFile(path); err != nil || !bytes.Equal(got, text) {
			t.Errorf("%s was changed; error: %v", name, err)
		}
	}
}

// generation returns two volumes whose sizes vary, so that a save moves pages.
func generation(n int) map[string]Changes {
	text := fmt.Appendf(nil, "%8d", n)
	return map[string]Changes{
		"a": {Memory: bytes.Repeat(text, 1+n*7919%20000)}, "b": {Memory: bytes.Repeat(text, 1+n*104729%20000)},
	}
}

func generationOf(t *testing.T, all map[string]Changes) int {
	n, err := strconv.Atoi(string(bytes.TrimSpace(all["a"].Memory[:8])))
	noError(t, err)
	return n
}

func TestScratchSurvivesAKill(t *testing.T) {
	const variable = "KUBEROW_TEST_SCRATCH_DIR"
	if dir := os.Getenv(variable); dir != "" { // the process that is killed
		fmt.Println(-1)
		s, all := loadScratch(t, dir)
		first := generationOf(t, all) + 1
		for n := first; n < first+1000; n++ {
			noError(t, s.Save(generation(n), nil))
			fmt.Println(n)
		}
		return
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 15 {
		dir := t.TempDir()
		writeOldScratch(t, dir, generation(1))
		child := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
		child.Env = append(os.Environ(), variable+"="+dir)
		out, err := child.StdoutPipe()
		noError(t, err)
		noError(t, child.Start())
		acknowledged := 1
		for lines := bufio.NewScanner(out); lines.Scan(); {
			n, _ := strconv.Atoi(lines.Text()) // the test's own output counts as 0
			acknowledged = max(acknowledged, n)
			if n == -1 { // any moment must do, also one during the conversion
				time.AfterFunc(time.Duration(random.IntN(40_000))*time.Microsecond, func() { _ = child.Process.Kill() })
			}
		}
		_ = child.Wait() // it was killed
		_, all := loadScratch(t, dir)
		if n := generationOf(t, all); n < acknowledged || !reflect.DeepEqual(all, generation(n)) {
			t.Fatalf("after save %d, the volumes are older or mixed; one is from save %d", acknowledged, n)
		}
	}
}
