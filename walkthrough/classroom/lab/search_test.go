package lab

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"os"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/google/go-cmp/cmp"

	"kuberow/internal/base/archive"
)

func zipOf(t *testing.T, files fstest.MapFS) []byte {
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	must(t, w.AddFS(files))
	must(t, w.Close())
	return out.Bytes()
}

func TestGradingAccountsForEveryFile(t *testing.T) {
	defer func(limits archive.Limits) { uploadLimits = limits }(uploadLimits)
	uploadLimits = archive.Limits{Bytes: 1 << 20, Entries: 3}
	ada := &fstest.MapFile{Data: []byte(contents(t, "testdata/ada.handin"))}
	var tarred bytes.Buffer
	w := tar.NewWriter(&tarred)
	must(t, w.AddFS(fstest.MapFS{"d/renamed": ada, "notes": {}}))
	must(t, w.Close())
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("notes.txt", []byte("notes"), 0o600))
	must(t, os.WriteFile("cut.tar", tarred.Bytes()[:tarred.Len()-1024], 0o600))
	must(t, os.WriteFile("in.zip", zipOf(t, fstest.MapFS{
		"a.tar":          {Data: tarred.Bytes()},
		"big.zip":        {Data: zipOf(t, fstest.MapFS{"film": {Data: make([]byte, 2<<20)}, "z": ada})},
		"cut.handin":     {Data: ada.Data[:len(ada.Data)/2]},
		"damaged.handin": {},
		"essay.docx":     {Data: zipOf(t, fstest.MapFS{"a": ada})},
		"many.zip":       {Data: zipOf(t, fstest.MapFS{"a/b/c/d": ada})},
		"work.rar":       {Data: []byte("Rar!\x1a")},
	}), 0o600))
	for from, want := range map[string][]string{
		"in.zip/a.tar/d": {"a.tar/d/renamed"},
		"cut.tar/d":      {"d/renamed", "cut.tar: the archive is truncated or corrupt: unexpected EOF"},
		"notes.txt":      {"notes.txt: not a submission file"},
		"in.zip": {
			"a.tar/d/renamed", "big.zip/z", "cut.handin", "damaged.handin",
			"a.tar/notes: not a submission file",
			"big.zip/film: exceeds the limit of 1 MB per upload",
			"essay.docx: not a submission file",
			"many.zip: the rest exceeds the limit of 3 files per upload",
			"work.rar: only zip, tar, gzip and xz archives are supported; unpack it first",
		},
	} {
		var got []string
		skipped, err := search(t.Context(), from, t.TempDir(), func(f found) error {
			got = append(got, f.inner)
			return nil
		})
		must(t, err)
		for _, s := range skipped {
			got = append(got, strings.TrimPrefix(s.File, "in.zip/")+": "+s.Reason)
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", from, diff)
		}
	}
	_, err := search(t.Context(), "cut.tar", t.TempDir(), func(found) error { return nil })
	if err == nil || !strings.Contains(err.Error(), "cut.tar: the archive is truncated or corrupt") {
		t.Errorf("got %v for the first part of an archive", err)
	}
}
