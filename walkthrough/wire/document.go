package wire

import (
	"bytes"
	"crypto/rand"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"

	"golang.org/x/tools/txtar"

	"kuberow/internal/textfile"
	"kuberow/walkthrough/internal/escape"
)

// document is a recording on disk.
type document struct {
	path    string
	raw     []byte // as read, to detect a concurrent edit
	archive *txtar.Archive
	file    *File
}

func readDocument(path string) (*document, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read recording: %w", err)
	}
	return parseDocument(path, raw)
}

var (
	outputLine   = regexp.MustCompile(`(?m)^\| .*`)
	paddedMarker = regexp.MustCompile(`(?m)^(-- .+ --)[ \t]+$`)
)

func parseDocument(path string, raw []byte) (*document, error) {
	// Unless an editor has converted the file to CRLF or UTF-16, its input files are meant byte for byte.
	archive := &txtar.Archive{Comment: raw}
	if firstLine, _, _ := bytes.Cut(raw, []byte("\n")); !bytes.ContainsAny(firstLine, "\r\x00") {
		if intact := txtar.Parse(raw); len(intact.Files) > 0 {
			archive = intact
		}
	}
	text, err := textfile.Decode(path, archive.Comment)
	if err != nil && !bytes.Contains(raw, []byte(formatHeader)) { // format 1 stored binary output unescaped
		text, err = textfile.Decode(path, outputLine.ReplaceAllFunc(archive.Comment, func(line []byte) []byte {
			return []byte(escape.Text(string(bytes.TrimRight(line, "\r"))))
		}))
	}
	if err != nil {
		return nil, err
	}
	d := &document{path: path, raw: raw, archive: txtar.Parse(paddedMarker.ReplaceAll(text, []byte("$1")))}
	d.archive.Files = append(d.archive.Files, archive.Files...)
	if d.file, err = Parse(string(d.archive.Comment)); err != nil {
		return nil, fmt.Errorf("%s is not a valid recording: %w", path, err)
	}
	return d, nil
}

// save writes the recording. After an error, the file is unchanged.
func (d *document) save() error {
	d.archive.Comment = []byte(d.file.String())
	text := txtar.Format(d.archive)
	if _, err := parseDocument("the result", text); err != nil {
		return fmt.Errorf("write %s: %w", d.path, err)
	}
	if now, err := os.ReadFile(d.path); err == nil && !bytes.Equal(now, d.raw) {
		return fmt.Errorf("%s was edited while the commands ran, so it was not overwritten", d.path)
	}
	temp, target, err := createReplacement(d.path)
	if err != nil {
		return fmt.Errorf("write %s: %w", d.path, err)
	}
	_, err = temp.Write(text)
	if err = errors.Join(err, temp.Sync(), temp.Close()); err == nil {
		err = os.Rename(temp.Name(), target)
	}
	if err != nil {
		return fmt.Errorf("write %s: %w", d.path, errors.Join(err, os.Remove(temp.Name())))
	}
	return nil
}

// checkWritable fails before a command has had effects that could not be recorded.
func checkWritable(path string) error {
	temp, _, err := createReplacement(path)
	if err != nil {
		return fmt.Errorf("cannot write %s: %w", path, err)
	}
	return errors.Join(temp.Close(), os.Remove(temp.Name()))
}

// createReplacement creates a file to be renamed to target, which is path with symbolic links resolved.
// It has the permissions of the file that it will replace.
func createReplacement(path string) (temp *os.File, target string, err error) {
	if target, err = filepath.EvalSymlinks(path); err != nil {
		target = path
	}
	mode := fs.FileMode(0o644)
	old, err := os.Lstat(target)
	switch {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return nil, "", err
	case !old.Mode().IsRegular():
		return nil, "", errors.New("not a regular file")
	case old.Mode()&0o200 == 0:
		return nil, "", errors.New("the file is read-only")
	default:
		mode = old.Mode().Perm()
	}
	name := filepath.Join(filepath.Dir(target), ".recording-"+rand.Text())
	if temp, err = os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, mode); err != nil {
		return nil, "", errors.Unwrap(err) // without the temporary name
	}
	if old != nil {
		_ = temp.Chmod(mode) // restores what the umask removed, where the file system has permissions
	}
	return temp, target, nil
}
