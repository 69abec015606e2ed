package lab

import (
	"archive/zip"
	"bytes"
	"testing"
)

func TestPackedFilesHaveAValidDate(t *testing.T) {
	l, err := OpenBuiltIn("rollout")
	must(t, err)
	packed, err := l.Packed()
	must(t, err)
	files, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	must(t, err)
	for _, file := range files.File {
		if file.Modified.Year() < 1980 { // month 0 and day 0 of the format's first year
			t.Errorf("%s is dated %s", file.Name, file.Modified)
		}
	}
}
