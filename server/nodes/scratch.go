package nodes

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"time"

	"kuberow/server/datadir"
)

// scratchFile, in a data directory, has the files of running simulated pods.
const scratchFile = "container-files.json"

// takeScratchFile moves the newest scratch file of a cluster's members to the one in dir, which has become the leader.
// It reports false if dir has no other member beside it, because its own file may then be older than another leader's.
func takeScratchFile(dir string) (bool, error) {
	members := membersBeside(dir)
	var newest string
	var written time.Time
	for _, member := range members {
		path := filepath.Join(member, scratchFile)
		if info, err := os.Stat(path); err == nil && info.ModTime().After(written) {
			newest = path
			written = info.ModTime()
		}
	}
	if newest == "" {
		return len(members) > 1, nil
	}
	return len(members) > 1, os.Rename(newest, filepath.Join(dir, scratchFile))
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
