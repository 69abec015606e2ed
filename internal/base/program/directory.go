package program

import (
	"crypto/sha256"
	"debug/buildinfo"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"time"
)

// Install makes binary available under the given names, and returns the directory to put on PATH. That is dir, except
// on Windows, where each build has a directory in the cache so that dir can be deleted while the program runs.
func Install(binary, dir string, names ...string) (string, error) {
	if runtime.GOOS == "windows" {
		return installPerBuild(binary, names)
	}
	return dir, linkAll(binary, dir, names)
}

// InstallOutside is Install for a dir that users copy or archive, which would copy the binary once for each link.
// It prefers the cache on every system, and then removes the names that Install has left in dir.
func InstallOutside(binary, dir string, names ...string) (string, error) {
	cached, err := installPerBuild(binary, names)
	if err != nil {
		return Install(binary, dir, names...)
	}
	for _, name := range names {
		removeOwn(binary, Path(dir, name))
	}
	return cached, nil
}

// removeOwn tries to delete a name of some build of binary, or a link to one that is gone.
func removeOwn(binary, name string) {
	if _, err := os.Stat(name); errors.Is(err, os.ErrNotExist) || !foreign(binary, name) {
		_ = os.Remove(name)
	}
}

func installPerBuild(binary string, names []string) (string, error) {
	info, err := os.Stat(binary)
	if err != nil {
		return "", err
	}
	dir, err := Cached("bin", fmt.Sprint(binary, info.Size(), info.ModTime().UnixNano(), names), binary, names...)
	if err != nil {
		return "", err
	}
	_ = os.Chtimes(dir, time.Now(), time.Now()) // the cache may be read-only
	prune(binary, filepath.Dir(dir))
	return dir, nil
}

// unusedLifetime is long, because another build may be serving a lesson from its directory.
const unusedLifetime = 30 * 24 * time.Hour

// prune frees the space of builds that are no longer used. What it cannot delete waits for the next call.
func prune(binary, parent string) {
	builds, _ := os.ReadDir(parent)
	for _, build := range builds {
		if info, err := build.Info(); err != nil || !info.IsDir() || time.Since(info.ModTime()) < unusedLifetime {
			continue
		}
		dir := filepath.Join(parent, build.Name())
		files, _ := os.ReadDir(dir)
		for _, file := range files {
			removeOwn(binary, filepath.Join(dir, file.Name()))
		}
		_ = os.Remove(dir)
	}
}

// Cached returns a lasting directory, identified by group and key, in which binary has the given names.
// It is in the user's cache or, if that is missing or read-only, in the temporary directory.
func Cached(group, key, binary string, names ...string) (string, error) {
	sum := sha256.Sum256([]byte(key))
	var failed error
	for _, root := range []func() (string, error){userCache, temporaryCache} {
		dir, err := root()
		if err == nil {
			dir = filepath.Join(dir, group, fmt.Sprintf("%x", sum[:6]))
			for _, name := range names {
				if foreign(binary, Path(dir, name)) {
					return "", fmt.Errorf("%s was not created by kuberow; move it and try again", Path(dir, name))
				}
			}
			err = linkAll(binary, dir, names)
		}
		if err == nil {
			return dir, nil
		}
		failed = errors.Join(failed, err)
	}
	return "", fmt.Errorf("neither the cache nor the temporary directory is usable: %w", failed)
}

func userCache() (string, error) {
	dir, err := os.UserCacheDir()
	return filepath.Join(dir, "kuberow"), err
}

// temporaryCache has a predictable name, so it must not be a directory in which another user can replace programs.
func temporaryCache() (string, error) {
	dir, err := filepath.Abs(filepath.Join(os.TempDir(), fmt.Sprint("kuberow-cache-", max(os.Getuid(), 0))))
	if err != nil {
		return "", err
	}
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return "", err
	}
	info, err := os.Lstat(dir)
	if err == nil && (!info.IsDir() || !private(info)) {
		err = fmt.Errorf("%s is not a private directory of this user; remove it, or set TMPDIR", dir)
	}
	return dir, err
}

func linkAll(binary, dir string, names []string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, name := range names {
		to := Path(dir, name)
		if err := Link(binary, to); err != nil {
			return fmt.Errorf("link kuberow as %s: %w", name, err)
		}
		if info, err := os.Lstat(to); err == nil && info.Mode().IsRegular() {
			binary = to // if this is a copy from another volume, the other names can be hard links to it
		}
	}
	return nil
}

// foreign reports whether name exists and is neither binary nor another build of it.
func foreign(binary, name string) bool {
	if _, err := os.Lstat(name); err != nil || Same(binary, name) {
		return false
	}
	own, ownErr := buildinfo.ReadFile(binary)
	other, otherErr := buildinfo.ReadFile(name)
	return ownErr != nil || otherErr != nil || own.Path != other.Path
}
