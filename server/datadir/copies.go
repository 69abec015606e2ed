package datadir

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"strconv"

	"kuberow/docker"
	"kuberow/docker/dockerhost"
	"kuberow/internal/base/dbfile"
)

// A copy of a data directory has the original's cluster ID, and so would take its containers and volumes for its own.

// Ownership is the relation of a data directory to what its cluster has on a Docker engine.
type Ownership int

const (
	Owns       Ownership = iota // the cluster last ran here, or the directory was renamed since
	Unverified                  // the cluster left a directory that an earlier release recorded without its file ID
	Displaced                   // the cluster left its directory; this one was copied, or moved between file systems
	Copied                      // the original directory still exists
)

// OwnershipOf compares dir, which holds the cluster c, with the locations that the engine has recorded. Unless the
// result is Owns, it also returns the recorded directory.
func OwnershipOf(ctx context.Context, dir string, c *dockerhost.Cluster) (Ownership, string) {
	if len(c.Locations) == 0 || c.IsAt(dir) {
		return Owns, ""
	}
	own, _ := memberDirsOf(ctx, dir, c.ID)
	result := Unverified
	recorded := c.Locations[0].Dir
	related := false
	for _, l := range c.Locations {
		theirs, err := memberDirsOf(ctx, l.Dir, c.ID)
		for id, path := range own {
			if original, found := theirs[id]; found && !SameFile(path, original) {
				return Copied, l.Dir
			}
		}
		moved, known := l.MovedTo(dir)
		related = related || moved || len(theirs) > 0 // another member, or another path to this one
		if known || err != nil {
			result = Displaced
			recorded = l.Dir
		}
	}
	if related {
		return Owns, ""
	}
	return result, recorded
}

// Claim records on the engine that the cluster runs in dir, and forgets the directories that it has left.
func Claim(ctx context.Context, engine *dockerhost.Engine, c *dockerhost.Cluster, dir string) error {
	return engine.RecordLocation(ctx, c, dir, func(l dockerhost.Location) bool {
		members, err := memberDirsOf(ctx, l.Dir, c.ID)
		return err == nil && len(members) == 0
	})
}

// memberDirsOf returns the directories in dir that hold a member of the cluster, by member ID.
func memberDirsOf(ctx context.Context, dir, cluster string) (map[uint64]string, error) {
	dirs, failure := MemberDirs(dir)
	found := map[uint64]string{}
	for _, dir := range slices.DeleteFunc(dirs, lacksDatabase) {
		db, err := openFile(ctx, databasePath(dir), dbfile.Read, queryOnly, nil)
		if err == nil {
			var id int64
			var member uint64
			err = db.QueryRowContext(ctx, `SELECT cluster_id, member_id FROM store, raft_state`).Scan(&id, &member)
			if err = errors.Join(err, db.Close()); err == nil && DockerName(id) == cluster {
				found[member] = dir
			}
		}
		if err != nil {
			failure = fmt.Errorf("read %s: %w", dir, err)
		}
	}
	return found, failure
}

func lacksDatabase(dir string) bool {
	_, err := os.Stat(databasePath(dir))
	return errors.Is(err, fs.ErrNotExist)
}

// SameFile reports whether two paths name one existing file.
func SameFile(a, b string) bool {
	first, errA := os.Stat(a)
	second, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(first, second)
}

// DockerLabel is the label of everything that the cluster of a data directory
// owns in a Docker engine: docker ps --filter label=...
func DockerLabel(dir string) (string, error) {
	db, err := OpenToRead(dir)
	if err != nil {
		return "", err
	}
	defer db.Close()
	var id int64
	if err := db.Get(&id, "SELECT cluster_id FROM store"); err != nil {
		return "", fmt.Errorf("read the cluster ID: %w", err)
	}
	return docker.LabelCluster + "=" + DockerName(id), nil
}

// DockerName is the cluster's ID as labels hold it.
func DockerName(id int64) string { return strconv.FormatUint(uint64(id), 16) }
