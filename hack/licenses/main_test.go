package main

import (
	"bytes"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

func TestLinkedModulesAreListedOnce(t *testing.T) {
	binary := filepath.Join(t.TempDir(), "program")
	if out, err := exec.Command("go", "build", "-o", binary, "testdata/program.go").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	text, err := collect(nil, []string{binary, binary}) // a packaged Go keeps its license elsewhere
	if err != nil {
		t.Fatal(err)
	}
	for part, want := range map[string]bool{"Mozilla Public License": true, "== go.etcd.io/": false} {
		if bytes.Contains(text, []byte(part)) != want {
			t.Errorf("contains %q: want %t", part, want)
		}
	}
	if n := bytes.Count(text, []byte("== github.com/libp2p/go-yamux/")); n != 2 {
		t.Errorf("got %d files of go-yamux, want LICENSE and LICENSE-BSD", n)
	}
}

func TestFileSelection(t *testing.T) {
	for name, want := range map[string]bool{
		"COPYING.md": true, "NOTICE.txt": true, "APACHE-LICENSE-2.0": true, "third_party/x/LICENSE": true,
		"license.go": false, "testdata/LICENSE": false, ".tool/check-license": false, "README.md": false,
	} {
		var out bytes.Buffer
		err := writeLicenses(&out, "m@v1", fstest.MapFS{"LICENSE": {}, name: {Data: []byte("terms")}})
		if got := strings.Contains(out.String(), "terms"); err != nil || got != want {
			t.Errorf("%s: got %t, %v; want %t", name, got, err, want)
		}
	}
}

func TestMissingLicenseFails(t *testing.T) {
	if writeLicenses(new(bytes.Buffer), "m@v1", fstest.MapFS{"NOTICE": {}}) == nil {
		t.Error("a module without a license was accepted")
	}
}
