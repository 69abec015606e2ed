package integration

import (
	"compress/gzip"
	"io"
	"os"
	"path/filepath"
	"testing"

	"kuberow/walkthrough/classroom/play"
)

// Version 3 of the schema stored no mode, and its pods always became ready.
func TestDeskOfTheFirstReleasesStaysReady(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	packed, err := os.Open("../../../sqlstore/testdata/version3.db.gz")
	must(err)
	defer packed.Close()
	unpacked, err := gzip.NewReader(packed)
	must(err)
	content, err := io.ReadAll(unpacked)
	must(err)
	old := t.TempDir()
	must(os.Mkdir(filepath.Join(old, ".kuberow"), 0o700))
	must(os.WriteFile(filepath.Join(old, ".kuberow", "cluster.db"), content, 0o600))

	for dir, want := range map[string]string{old: "ready", t.TempDir(): "full"} {
		d, err := play.Open(t.Context(), play.Options{Dir: dir})
		must(err)
		var mode string
		err = d.Database().Get(&mode, `SELECT value FROM setting WHERE name = 'pod-simulation'`)
		closed(t, d)
		if err != nil || mode != want {
			t.Errorf("the mode is %q (%v), want %s", mode, err, want)
		}
	}
}
