package manifests

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/internal/lms"
)

// Digests identify a submission's files.
type Digests struct {
	Work string // those that a decision is about
	All  string
}

// Digest identifies a student's work, wherever the download is and whether it is unpacked. Unlike [Submission.Read],
// it includes large and binary files, which a person may have judged. folder is as in [Options].
func (s Submission) Digest(ctx context.Context, folder, tempDir string) (Digests, error) {
	scope := Set{options: Options{Folder: folder}}
	var all, inFolder []string
	var hasKustomization bool
	for _, bytes := range s.Paths {
		from := string(bytes)
		root := archive.ExistingPart(from)
		add := func(e archive.Entry, content string) {
			name := strings.TrimPrefix(e.Path, from)
			if name == "" {
				name = cmp.Or(lms.UploadedName(path.Base(from)), path.Base(from))
			}
			line := fmt.Sprintf("%q %s", name, content)
			all = append(all, line)
			if scope.inScope(name) {
				inFolder = append(inFolder, line)
				hasKustomization = hasKustomization || slices.Contains(kustomizationNames, path.Base(name))
			}
		}
		w := newWalker(tempDir)
		w.Select = func(e archive.Entry) bool {
			return !ignored(e.Name) && (root == from || archive.Within(e.Path, from) || archive.Within(from, e.Path))
		}
		w.Visit = func(f archive.File) error {
			hash := sha256.New()
			_, err := io.Copy(hash, f)
			add(f.Entry, fmt.Sprintf("%x", hash.Sum(nil)))
			return err
		}
		w.Skip = func(e archive.Entry, reason error) {
			if !errors.Is(reason, archive.ErrHidden) {
				add(e, "unread")
			}
		}
		if err := w.Path(ctx, root); err != nil {
			return Digests{}, err
		}
	}
	counted := inFolder
	if hasKustomization || inFolder == nil { // a kustomization can use files outside the folder
		counted = all
	}
	return Digests{digestOfLines(counted), digestOfLines(all)}, nil
}

func digestOfLines(lines []string) string {
	slices.Sort(lines)
	return fmt.Sprintf("%x", sha256.Sum256([]byte(strings.Join(lines, "\n"))))
}
