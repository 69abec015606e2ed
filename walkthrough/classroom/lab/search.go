package lab

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/submission"
)

// The limits of a search for submissions.
var (
	uploadLimits   = archive.Limits{Bytes: 128 << 20, Entries: 5000}
	downloadLimits = archive.Limits{Bytes: 8 << 30, Entries: 100_000}
)

const maxArchiveDepth = 5

// documents are zip files that are not worth listing entry by entry.
var documents = []string{".docx", ".xlsx", ".pptx", ".odt", ".ods", ".odp", ".jar"}

// Skipped is a file that was not graded.
type Skipped struct {
	File   string `json:"file"`
	Reason string `json:"reason"`
}

// found is a submission in a folder or archive.
type found struct {
	path  string // continues into archives, as in monday.zip/ada.zip/ada.handin
	inner string // the part of path below the folder or archive that was searched
	data  []byte
}

// search passes each submission at or below from to keep, and returns the other files. from may be the path of a file
// inside an archive. An error of keep ends the search.
func search(ctx context.Context, from, tempDir string, keep func(found) error) ([]Skipped, error) {
	from = filepath.Clean(from)
	root := filepath.ToSlash(archive.ExistingPart(from))
	wanted := filepath.ToSlash(from)
	var skipped []Skipped
	var kept bool
	var incomplete error

	w := &archive.Walker{
		Total: downloadLimits, Upload: uploadLimits, MaxDepth: maxArchiveDepth, TempDir: tempDir, FollowLinks: true,
	}
	if wanted != root {
		w.Select = func(entry archive.Entry) bool {
			return archive.Within(entry.Path, wanted) || archive.Within(wanted, entry.Path)
		}
	}
	w.Opaque = func(f archive.File) bool {
		return looksLikeSubmission(f) || slices.Contains(documents, strings.ToLower(path.Ext(f.Path)))
	}
	w.Visit = func(f archive.File) error {
		if !looksLikeSubmission(f) {
			return errors.New("not a submission file")
		}
		data, err := io.ReadAll(f)
		if err != nil {
			return err
		}
		inner := strings.TrimPrefix(f.Path, root+"/")
		if f.Named() {
			inner = path.Base(f.Path)
		}
		if err := keep(found{path: f.Path, inner: inner, data: data}); err != nil {
			w.Stop(err)
		}
		kept = true
		return nil
	}
	w.Skip = func(entry archive.Entry, reason error) {
		skipped = append(skipped, Skipped{File: entry.Path, Reason: skipReason(reason)})
		if entry.Named() && wanted == root {
			incomplete = fmt.Errorf("%s: %s", entry.Path, skipReason(reason))
		}
	}

	err := w.Path(ctx, root)
	if _, ok := errors.AsType[*archive.LimitError](err); ok {
		return nil, fmt.Errorf("%s has more than %d files or %d GB",
			root, downloadLimits.Entries, downloadLimits.Bytes>>30)
	}
	// Grading the first part of an archive would report the other students as missing.
	if err == nil && kept && incomplete != nil {
		return nil, fmt.Errorf("%w; download it again, or unpack it and pass the folder", incomplete)
	}
	return skipped, err
}

// looksLikeSubmission accepts a damaged file with the right extension, so that its student gets a row with the reason.
func looksLikeSubmission(f archive.File) bool {
	head, _ := f.Peek(f.Size()) // the next Read repeats an error
	return submission.Recognize(bytes.NewReader(head)) || strings.EqualFold(path.Ext(f.Path), submission.Suffix)
}

func skipReason(reason error) string {
	limit, limited := errors.AsType[*archive.LimitError](reason)
	switch {
	case limited && limit.Entries > 0:
		return fmt.Sprintf("the rest exceeds the limit of %d files per upload", limit.Entries)
	case limited:
		return fmt.Sprintf("exceeds the limit of %d MB per upload", limit.Bytes>>20)
	case errors.Is(reason, archive.ErrUnsupported):
		return reason.Error() + "; unpack it first"
	}
	return reason.Error()
}
