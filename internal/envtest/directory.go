package envtest

import (
	"crypto/sha256"
	"debug/buildinfo"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strconv"
)

// Directory gives a directory in which kube-apiserver, etcd and kubectl are this program. It is in the user's cache, one for each place that
// kuberow stands in, and is made, or made right again, when it is not: two may do so at once.
func Directory() (string, error) {
	program, err := os.Executable()
	if err != nil {
		return "", fmt.Errorf("find this program: %w", err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", fmt.Errorf("find the cache directory: %w", err)
	}
	place := sha256.Sum256([]byte(program))
	dir := filepath.Join(cache, "kuberow", "envtest", hex.EncodeToString(place[:6]))
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return "", fmt.Errorf("create the envtest directory: %w", err)
	}
	for _, name := range []string{"kube-apiserver", "etcd", "kubectl"} {
		name = fileOf(dir, name)
		if foreign(program, name) {
			return "", fmt.Errorf("%s was not created by kuberow; move it and try again", name)
		}
		if err := standIn(program, name); err != nil {
			return "", fmt.Errorf("create %s: %w", name, err)
		}
	}
	return dir, nil
}

// foreign reports whether name exists and is neither program nor another build of it.
func foreign(program, name string) bool {
	if _, err := os.Lstat(name); errors.Is(err, fs.ErrNotExist) || same(program, name) {
		return false
	}
	own, ownErr := buildinfo.ReadFile(program)
	other, otherErr := buildinfo.ReadFile(name)
	return ownErr != nil || otherErr != nil || own.Path != other.Path
}

// StandsIn says whether a program that was called so, with its path or without, is one of a suite's: beside it this program is kube-apiserver, too.
// It must be to the suite what the genuine one is: its kubectl asks the cluster of KUBECONFIG. Suites may leave it no other variable, not even HOME.
func StandsIn(called string) bool {
	found, err := exec.LookPath(called)
	return err == nil && same(found, fileOf(filepath.Dir(found), "kube-apiserver"))
}

func fileOf(dir, program string) string {
	if runtime.GOOS == "windows" {
		program += ".exe"
	}
	return filepath.Join(dir, program)
}

// standIn makes name the same program: a symbolic link, which stays right when the program is replaced, and where the system allows none a hard
// link or a copy, which the next call replaces.
func standIn(program, name string) error {
	if same(program, name) {
		return nil
	}
	part := name + "." + strconv.Itoa(os.Getpid())
	defer os.Remove(part)
	if os.Symlink(program, part) != nil && os.Link(program, part) != nil {
		if err := duplicate(program, part); err != nil {
			return err
		}
	}
	if err := os.Rename(part, name); err != nil && !same(program, name) { // somebody else may have been faster
		return err
	}
	return nil
}

// same says whether name is the program as it is now.
func same(program, name string) bool {
	want, err := os.Stat(program)
	if err != nil {
		return false
	}
	have, err := os.Stat(name)
	return err == nil && (os.SameFile(want, have) || want.Size() == have.Size() && want.ModTime().Equal(have.ModTime()))
}

// duplicate copies a program, with its time.
func duplicate(from, to string) error {
	in, err := os.Open(from)
	if err != nil {
		return err
	}
	defer in.Close()
	info, err := in.Stat()
	if err != nil {
		return err
	}
	out, err := os.OpenFile(to, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o755)
	if err != nil {
		return err
	}
	_, err = io.Copy(out, in)
	if err = errors.Join(err, out.Close()); err != nil {
		return err
	}
	return os.Chtimes(to, info.ModTime(), info.ModTime())
}
