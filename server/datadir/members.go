package datadir

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"kuberow/internal/base/atomicfile"
)

// Members are the directories of the members below dir: those with a number for a name. One that was removed has left a gap.
func Members(dir string) (all []string, err error) {
	there, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var numbers []int
	for _, f := range there {
		if n, err := strconv.Atoi(f.Name()); err == nil && strconv.Itoa(n) == f.Name() {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	for _, n := range numbers {
		member := filepath.Join(dir, strconv.Itoa(n))
		_, err := os.Stat(filepath.Join(member, "cluster.db"))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return nil, err
		}
		all = append(all, member)
	}
	return all, nil
}

// FirstDir is the directory of the server that a --data-dir means to who asks only one: of several members the first.
func FirstDir(dir string) string {
	if all, err := MemberDirs(dir); err == nil {
		return all[0]
	}
	return dir
}

// MemberDirs are the directories of the members that a --data-dir means: it may be that of one, or of all that cluster up runs.
func MemberDirs(dir string) ([]string, error) {
	if _, err := os.Stat(filepath.Join(dir, "cluster.db")); err == nil {
		return []string{dir}, nil
	}
	all, err := Members(dir)
	if err == nil && len(all) == 0 {
		all = []string{dir} // whose error says what is missing
	}
	return all, err
}

// SharedKeys are the files that all members have in common.
var SharedKeys = []string{"ca.crt", "ca.key", "sa.pub", "sa.key"}

// ReadSharedKeys reads the key files that all members have in common.
func ReadSharedKeys(dir string) (keys map[string][]byte, err error) {
	keys = map[string][]byte{}
	for _, name := range SharedKeys {
		if keys[name], err = os.ReadFile(filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("read the cluster's keys: %w", err)
		}
	}
	return keys, nil
}

// CheckSharedKeys fails if writing keys to dir would replace a different file.
func CheckSharedKeys(dir string, keys map[string][]byte) error {
	for _, name := range SharedKeys {
		path := filepath.Join(dir, name)
		old, err := os.ReadFile(path)
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return err
		}
		if len(old) > 0 && !bytes.Equal(old, keys[name]) {
			return fmt.Errorf("%s does not belong to this cluster; move it or choose another --data-dir", path)
		}
	}
	return nil
}

// WriteSharedKeys writes keys to dir, unless it holds those of another cluster.
func WriteSharedKeys(dir string, keys map[string][]byte) error {
	if err := CheckSharedKeys(dir, keys); err != nil {
		return err
	}
	var files []atomicfile.File
	for _, name := range SharedKeys { // keys may come from the network: ignore any other name
		files = append(files, atomicfile.File{Path: filepath.Join(dir, name), Data: keys[name]})
	}
	return atomicfile.WriteAll(files, atomicfile.Options{DirPerm: 0o700})
}
