package datadir

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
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
