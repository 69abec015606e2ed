package submission

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Suffix is the extension of a submission file.
const Suffix = ".handin"

// firstRow is how the rows of every submission begin.
const firstRow = `["store",`

// Decompress returns the rows of a submission file.
// It also accepts a file that a browser or mail program has already decompressed.
func Decompress(file io.Reader) (io.Reader, error) {
	r := bufio.NewReader(file)
	if head, _ := r.Peek(len(firstRow)); string(head) == firstRow {
		return r, nil
	}
	return gzip.NewReader(r)
}

// Recognize reports whether a file starts as a submission does. It reads only the start.
func Recognize(file io.Reader) bool {
	rows, err := Decompress(file)
	if err != nil {
		return false
	}
	head, err := io.ReadAll(io.LimitReader(rows, int64(len(firstRow))))
	return err == nil && string(head) == firstRow
}

// checkReplaceable allows a submission to replace only an earlier submission or an empty file.
func checkReplaceable(path string) error {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.Mode().IsRegular() && (info.Size() == 0 || isSubmission(path)):
		return nil
	}
	return fmt.Errorf("%s already exists and is not a submission file; move it and submit again", path)
}

func isSubmission(path string) bool {
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	return Recognize(f)
}

// Save writes the submission file for a lesson or drill into dir, and returns its path.
func (w *Work) Save(student, dir string) (string, error) {
	if err := CheckStudent(student); err != nil {
		return "", err
	}
	path := filepath.Join(dir, Slug(student)+"-"+Slug(w.Receipt.Exercise)+Suffix)
	return path, replaceSubmission(path, func(out io.Writer) error {
		_, err := out.Write(w.File(student))
		return err
	})
}
