package engine

import (
	"archive/tar"
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"
	"testing"

	"github.com/docker/docker/api/types/system"
)

func TestEngineWithoutLimitsIsRejected(t *testing.T) {
	err := checkSupport(system.Info{MemoryLimit: true})
	if !strings.Contains(fmt.Sprint(err), "cannot limit CPU time, processes") {
		t.Errorf("got %v", err)
	}
}

func TestOnlyThisBuildIsReused(t *testing.T) {
	const program = "this build"
	digest := sha256.Sum256([]byte(program))
	for _, c := range []struct {
		name, content string
		header        tar.Header
		want          bool
	}{
		{"this build", program, tar.Header{Mode: 0o755}, true},
		{"with the type in the mode", program, tar.Header{Mode: 0o100755}, true},
		{"another build of the same size", "that build", tar.Header{Mode: 0o755}, false},
		{"a longer file", program + "!", tar.Header{Mode: 0o755}, false},
		{"only for its owner", program, tar.Header{Mode: 0o700}, false},
		{"setuid", program, tar.Header{Mode: 0o4755}, false},
		{"a link", "", tar.Header{Mode: 0o755, Typeflag: tar.TypeSymlink, Linkname: "other"}, false},
	} {
		var archive bytes.Buffer
		w := tar.NewWriter(&archive)
		c.header.Size = int64(len(c.content))
		if err := w.WriteHeader(&c.header); err != nil {
			t.Fatal(err)
		}
		archive.WriteString(c.content)
		if got := isProgram(&archive, digest[:]); got != c.want {
			t.Errorf("%s: got %t", c.name, got)
		}
	}
}

func TestStudentsAreSpreadByMemory(t *testing.T) {
	small := &engine{memory: 1}
	large := &engine{memory: 3}
	p := &Pool{engines: []*engine{small, large}, placed: map[string]*engine{}}
	count := map[*engine]int{}
	for i := range 40 {
		count[p.place(fmt.Sprint(i), nil)]++
	}
	if count[small] != 10 || count[large] != 30 {
		t.Errorf("got %d and %d", count[small], count[large])
	}
	if p.place("retry", []*engine{large}) != small {
		t.Error("an engine that failed was chosen again")
	}
}
