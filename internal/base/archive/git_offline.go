package archive

import (
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/screen"
)

// maxCopiesBytes bounds the offline copies of all repositories together.
const maxCopiesBytes = 512 << 20

// copyName matches the hash of a URL. The URL itself is not stored, because it can contain a password.
var copyName = regexp.MustCompile(`^[0-9a-f]{64}\.zip$`)

type offlineKey struct{}

// AllowOffline returns a context in which a download is kept in the user's configuration directory, and replaces a
// later one that fails. It is for resuming work. A test or a grade must not use files that may be outdated.
func AllowOffline(ctx context.Context) context.Context {
	return context.WithValue(ctx, offlineKey{}, true)
}

func downloadOrRecall(ctx context.Context, from string) (*Folder, error) {
	folder, failure := download(ctx, from)
	if ctx.Value(offlineKey{}) == nil || ctx.Err() != nil {
		return folder, failure
	}
	if failure == nil {
		if err := keepCopy(from, folder); err != nil {
			warn("cannot keep a copy of %s for offline use: %v", Redact(from), err)
		}
		return folder, nil
	}
	folder, kept, err := readCopy(ctx, from)
	if err != nil {
		return nil, failure
	}
	warn("cannot download %s: %v; using the copy from %s", Redact(from), failure, kept.Format(time.DateTime))
	return folder, nil
}

func warn(format string, args ...any) {
	fmt.Fprintln(os.Stderr, "kuberow:", screen.Plain(fmt.Sprintf(format, args...)))
}

func copyPath(from string) (string, error) {
	config, err := os.UserConfigDir()
	return filepath.Join(config, "kuberow", "repositories", fmt.Sprintf("%x.zip", sha256.Sum256([]byte(from)))), err
}

func readCopy(ctx context.Context, from string) (_ *Folder, kept time.Time, _ error) {
	file, err := copyPath(from)
	if err != nil {
		return nil, kept, err
	}
	info, err := os.Stat(file)
	if err != nil {
		return nil, kept, err
	}
	folder, err := OpenCollection(ctx, file)
	return folder, info.ModTime(), err
}

func keepCopy(from string, folder *Folder) error {
	file, err := copyPath(from)
	if err != nil {
		return err
	}
	if err := atomicfile.WriteFunc(file, folder.writeZip, atomicfile.Options{DirPerm: 0o700}); err != nil {
		return err
	}
	return pruneCopies(filepath.Dir(file), maxCopiesBytes)
}

// pruneCopies keeps the newest copies that fit in room bytes.
func pruneCopies(dir string, room int64) error {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	var copies []fs.FileInfo
	for _, entry := range entries {
		if info, err := entry.Info(); err == nil && copyName.MatchString(entry.Name()) {
			copies = append(copies, info)
		}
	}
	slices.SortFunc(copies, func(a, b fs.FileInfo) int { return b.ModTime().Compare(a.ModTime()) })
	for _, info := range copies {
		room -= info.Size()
		if room >= 0 {
			continue
		}
		if err := os.Remove(filepath.Join(dir, info.Name())); err != nil {
			return err
		}
	}
	return nil
}
