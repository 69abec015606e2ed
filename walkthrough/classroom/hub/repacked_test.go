package hub

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"io"
	"testing"
)

// repack compresses a zip file's entries differently, as another release of Go can.
func repack(t *testing.T, zipped []byte) []byte {
	t.Helper()
	files, err := zip.NewReader(bytes.NewReader(zipped), int64(len(zipped)))
	check(t, err)
	var out bytes.Buffer
	w := zip.NewWriter(&out)
	w.RegisterCompressor(zip.Deflate, func(out io.Writer) (io.WriteCloser, error) {
		return flate.NewWriter(out, flate.HuffmanOnly)
	})
	check(t, w.AddFS(files))
	check(t, w.Close())
	return out.Bytes()
}

func TestSameFilesAreNoCorrection(t *testing.T) {
	t.Chdir(t.TempDir())
	dir := writeLab(t, "week", "Week")
	var version string
	session(t, Config{Assign: []string{dir}}, func(c *course) {
		a := c.course.Graded()[0]
		version = a.LabVersion()
		c.db.SQLForTests().MustExec(`UPDATE assignment SET source = ? WHERE id = ?`, repack(t, a.Source), a.ID)
	})
	session(t, Config{}, func(c *course) {
		if got := c.course.Graded()[0].LabVersion(); got != version {
			t.Errorf("the lab's version is %s, want %s", got, version)
		}
		expectCorrections := func(want int) {
			t.Helper()
			expect(t, c.upload(dir), 200, "")
			var got int
			check(t, c.db.SQLForTests().Get(&got, `SELECT count(*) FROM assignment_correction`))
			if got != want {
				t.Errorf("got %d corrections, want %d", got, want)
			}
		}
		expectCorrections(0)
		writeLab(t, dir, "Another week")
		expectCorrections(1)
	})
}
