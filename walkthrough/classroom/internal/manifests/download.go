package manifests

// An LMS's download can hold several attempts of a student, and Gradescope's names its students in a file.

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/internal/lms"
)

const maxMetadataBytes = 64 << 20

// latestAttempts keeps one submission per account.
func latestAttempts(all []Submission) (kept []Submission) {
	names := make([]string, len(all))
	for i, s := range all {
		if s.Uploader.ID != "" {
			names[i] = path.Base(s.Source())
		}
	}
	standings := lms.Standings(names)
	for i, s := range all {
		if standings[i] == lms.Superseded {
			continue
		}
		if standings[i] == lms.Unordered {
			s.Refused = "the dates of its account's attempts cannot be read; remove all but the latest from the download"
		}
		for n, other := range all {
			if standings[n] == lms.Superseded && other.Uploader.ID == s.Uploader.ID {
				s.Earlier = append(s.Earlier, other.Source())
			}
		}
		kept = append(kept, s)
	}
	return kept
}

func (l listing) isGradescopeExport() bool {
	if _, found := l.entries[lms.GradescopeMetadata]; !found {
		return false
	}
	for name, e := range l.entries {
		if e.container && strings.HasPrefix(name, lms.GradescopeFolderPrefix) {
			return true
		}
	}
	return false
}

// withSubmitters names the folders of Gradescope's export. Each member of a group gets the group's folder.
func withSubmitters(ctx context.Context, dir, tempDir string, folders []Submission) (named []Submission, err error) {
	file := path.Join(dir, lms.GradescopeMetadata)
	metadata, err := readMetadata(ctx, file, tempDir)
	if err != nil {
		return nil, fmt.Errorf("read Gradescope's %s: %w", file, err)
	}
	submitters, err := lms.GradescopeSubmitters(metadata)
	if err != nil {
		return nil, fmt.Errorf("read Gradescope's %s: %w", file, err)
	}
	for _, folder := range folders {
		group := submitters[path.Base(folder.Source())]
		if group == nil {
			named = append(named, folder)
		}
		for _, s := range group {
			named = append(named, Submission{Student: s.Student, Uploader: s.Uploader, Paths: folder.Paths})
		}
	}
	return named, nil
}

// inGradescopeExport returns the students of one folder of an export, or nil for any other path.
func inGradescopeExport(ctx context.Context, folder Submission, tempDir string) ([]Submission, error) {
	if !strings.HasPrefix(path.Base(folder.Source()), lms.GradescopeFolderPrefix) {
		return nil, nil
	}
	l, err := list(ctx, path.Dir(folder.Source()), tempDir)
	if err != nil || !l.isGradescopeExport() {
		return nil, err
	}
	return withSubmitters(ctx, l.dir, tempDir, []Submission{folder})
}

func readMetadata(ctx context.Context, file, tempDir string) (text []byte, err error) {
	w := newWalker(tempDir)
	w.Select = func(e archive.Entry) bool { return archive.Within(file, e.Path) }
	w.Visit = func(f archive.File) (err error) {
		text, err = io.ReadAll(io.LimitReader(f, maxMetadataBytes+1))
		if len(text) > maxMetadataBytes {
			return fmt.Errorf("it exceeds the limit of %d MiB", maxMetadataBytes>>20)
		}
		return err
	}
	w.Skip = func(_ archive.Entry, reason error) {
		if !errors.Is(reason, archive.ErrEmpty) {
			w.Stop(reason)
		}
	}
	err = w.Path(ctx, archive.ExistingPart(file))
	return text, err
}
