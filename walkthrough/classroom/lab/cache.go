package lab

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"kuberow/internal/base/atomicfile"
	"kuberow/internal/base/version"
	"kuberow/walkthrough/classroom/internal/manifests"
)

// A Cache remembers results, and which files the grader wrote. Losing an entry only costs time, or a new file name,
// so its errors are ignored. A nil Cache remembers nothing.
type Cache struct{ dir string }

const (
	cacheSuffix   = ".graded"
	cacheLifetime = 30 * 24 * time.Hour // since an entry was last used
)

// OpenCache uses the user's cache directory, unless that is among the submissions, where a student could supply entries.
func OpenCache(submissions string) *Cache {
	dir, err := os.UserCacheDir()
	if err != nil {
		return nil
	}
	existing := dir
	for !exists(existing) && existing != filepath.Dir(existing) {
		existing = filepath.Dir(existing)
	}
	c := &Cache{filepath.Join(dir, "kuberow", "grading")}
	if inside, err := isInside(existing, submissions); err != nil || inside || os.MkdirAll(c.dir, 0o700) != nil {
		return nil
	}
	entries, _ := os.ReadDir(c.dir)
	for _, e := range entries {
		info, err := e.Info()
		if err == nil && strings.HasSuffix(e.Name(), cacheSuffix) && time.Since(info.ModTime()) > cacheLifetime {
			_ = os.Remove(filepath.Join(c.dir, e.Name()))
		}
	}
	return c
}

func (c *Cache) pathOf(key string) string {
	return filepath.Join(c.dir, fmt.Sprintf("%x", sha256.Sum256([]byte(key)))+cacheSuffix)
}

func (c *Cache) read(key string) (value []byte, found bool) {
	if c == nil {
		return nil, false
	}
	value, err := os.ReadFile(c.pathOf(key))
	_ = os.Chtimes(c.pathOf(key), time.Time{}, time.Now())
	return value, err == nil
}

func (c *Cache) write(key string, value []byte) {
	if c != nil {
		_ = atomicfile.Write(c.pathOf(key), value, atomicfile.Options{NoSync: true})
	}
}

// keptResults are those of one lab, with one build, Helm and time limit.
type keptResults struct {
	cache  *Cache
	prefix string
}

func (c *Cache) forLab(l *Lab, timeout time.Duration, helm manifests.Helm) keptResults {
	if c == nil {
		return keptResults{}
	}
	self, _ := os.Executable()
	build, err := os.Stat(self) // two builds of a changed source tree have the same version
	if err != nil {
		return keptResults{}
	}
	grader, err := json.Marshal(task{Lab: l.Name, Files: l.files, Checking: l.checking, Rubric: l.rubric})
	if err != nil {
		return keptResults{}
	}
	return keptResults{c, fmt.Sprintln(version.String(), build.Size(), build.ModTime().UnixNano(), timeout, helm, sha256.Sum256(grader))}
}

// get calls judge unless it has the verdict for a submission's key. It keeps only complete results, and none for "".
func (k keptResults) get(key string, judge func() verdict) (v verdict) {
	if key == "" {
		return judge()
	}
	if kept, found := k.cache.read(k.prefix + key); found && json.Unmarshal(kept, &v) == nil {
		return v
	}
	v = judge()
	if text, err := json.Marshal(v); err == nil && v.Final && !v.Incomplete && v.Handin.Refused == "" {
		k.cache.write(k.prefix+key, text)
	}
	return v
}

// ownFiles are those that the grader writes for one purpose. It replaces one only while it is as the grader left it.
type ownFiles struct {
	cache   *Cache
	purpose string
}

func (o ownFiles) keyOf(content []byte) string { return fmt.Sprintf("wrote %q %s", o.purpose, content) }

func (o ownFiles) mayWrite(path string) bool {
	info, err := os.Lstat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > maxGradebookBytes {
		return err != nil
	}
	content, err := os.ReadFile(path)
	_, isOwn := o.cache.read(o.keyOf(content))
	return err == nil && isOwn
}

func (o ownFiles) write(path string, content []byte) error {
	o.cache.write(o.keyOf(content), nil)
	if exists(path) && o.mayWrite(path) {
		return atomicfile.Write(path, content, atomicfile.Options{KeepPerm: true, NoSync: true})
	}
	return writeNew(path, content)
}
