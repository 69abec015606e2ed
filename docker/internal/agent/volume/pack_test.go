//go:build linux

package volume

import (
	"bytes"
	"os"
	"os/exec"
	"testing"
)

func runIn(t *testing.T, dir, script string) string {
	t.Helper()
	cmd := exec.Command("sh", "-ec", script)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	if err != nil {
		t.Fatalf("%s: %v\n%s", script, err, out)
	}
	return string(out)
}

// find is the reference for what a file is.
func TestUnpackReturnsWhatWasPacked(t *testing.T) {
	const describe = `find . -exec stat -c '%N %F %a %u:%g %h %y' {} + | sort; find . -type f -exec cksum {} + | sort`
	from := t.TempDir()
	runIn(t, from, `mkdir -p a/empty; seq 100000 >a/file; ln a/file hard; ln -s /etc/missing link; mkfifo pipe
		touch "$(printf 'a/\377')"; touch -d 2001-02-03 a/empty
		if [ "$(id -u)" = 0 ]; then chown -h 70:71 . a/file link; fi
		chmod 4750 a/file; chmod 3777 .`)
	var archive bytes.Buffer
	if err := Pack(from, &archive); err != nil {
		t.Fatal(err)
	}
	to := t.TempDir()
	if Unpack(to, bytes.NewReader(archive.Bytes()[:archive.Len()-1])) == nil {
		t.Error("a truncated archive was accepted")
	}
	if err := os.WriteFile(to+"/leftover", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := Unpack(to, &archive); err != nil {
		t.Fatal(err)
	}
	if got, want := runIn(t, to, describe), runIn(t, from, describe); got != want {
		t.Errorf("got:\n%s\nwant:\n%s", got, want)
	}
}
