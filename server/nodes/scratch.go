package nodes

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kuberow/internal/base/atomicfile"
	"kuberow/server/datadir"
	"kuberow/simulator/podstore"
)

// takeScratchFiles moves the files of running simulated pods from the last leader to dir, which has become the leader.
// It reports false if dir has no other member beside it, because its own files may then be older than another leader's.
//
// Afterwards only dir has a podstore.ScratchDir, and so no earlier leader can save any more.
func takeScratchFiles(dir string) (bool, error) {
	members := membersBeside(dir)
	if len(members) <= 1 {
		return false, nil
	}
	return true, errors.Join(
		takeNewest(dir, members, podstore.OldScratchFile),
		takeNewest(dir, members, podstore.ScratchFile, podstore.ScratchFile+"-journal", podstore.ScratchDir),
		os.MkdirAll(filepath.Join(dir, podstore.ScratchDir), 0o700),
	)
}

// takeNewest moves the last of the paths, which holds the others, to dir. It takes that of the member who wrote the
// first path last, and removes the paths of the other members.
func takeNewest(dir string, members []string, paths ...string) error {
	moved := paths[len(paths)-1]
	holders := slices.DeleteFunc(slices.Clone(members), func(member string) bool {
		return modTime(filepath.Join(member, moved)).IsZero()
	})
	if len(holders) == 0 {
		return nil
	}
	newest := slices.MaxFunc(holders, func(a, b string) int {
		return modTime(filepath.Join(a, paths[0])).Compare(modTime(filepath.Join(b, paths[0])))
	})
	var errs []error
	for _, member := range slices.DeleteFunc(holders, func(member string) bool { return member == newest }) {
		for _, path := range paths {
			if err := os.Remove(filepath.Join(member, path)); !errors.Is(err, fs.ErrNotExist) {
				errs = append(errs, err)
			}
		}
	}
	if newest != filepath.Clean(dir) {
		errs = append(errs, atomicfile.Rename(filepath.Join(newest, moved), filepath.Join(dir, moved)))
	}
	return errors.Join(errs...)
}

// modTime is zero for a missing file.
func modTime(path string) time.Time {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime()
}

// lostScratchFiles reports whether a later leader has taken the files of dir.
func lostScratchFiles(dir string) bool {
	return slices.ContainsFunc(membersBeside(dir), func(member string) bool {
		return member != filepath.Clean(dir) && !modTime(filepath.Join(member, podstore.ScratchDir)).IsZero()
	})
}

// membersBeside returns dir and the other members of its cluster, if they are laid out as by kuberow cluster up.
func membersBeside(dir string) []string {
	dir = filepath.Clean(dir)
	all, err := datadir.Members(filepath.Dir(dir))
	if err != nil || !slices.Contains(all, dir) {
		return nil
	}
	authority := func(member string) []byte {
		certificate, _ := os.ReadFile(filepath.Join(member, "pki", "ca.crt")) // without it, the member is left out
		return certificate
	}
	own := authority(dir)
	return slices.DeleteFunc(all, func(member string) bool { return !bytes.Equal(authority(member), own) })
}
