// Package podstore keeps the persistent volumes and final logs of simulated pods in the tables volume_file and
// container_log, so that they survive a restart, a fork and a change of leader.
//
// Writes go through Raft and wait for the commit. The leader's simulator is the only writer, and makes one write at
// a time. The rows may contain secrets: the class port, exports and submissions must not read them.
//
// [Scratch] keeps the other files of running pods, outside the cluster's database.
package podstore

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/jmoiron/sqlx"

	"kuberow/sqlstore"
)

// Size limits. A volume fits in one Raft entry, so it is saved atomically.
const (
	MaxVolumeBytes = 4 << 20
	MaxTotalBytes  = 64 << 20  // of all volumes
	MaxLogBytes    = 256 << 10 // a longer log loses its first lines

	// reserve is room for the directories that the kubelet creates even in a full volume, such as a subPath.
	reserve = 256 << 10
)

// Size returns what files count against the limits. The simulated file system charges the same, and rejects a write
// that would exceed MaxVolumeBytes or MaxTotalBytes.
func Size(files []File) (size int) {
	for _, f := range files {
		size += max(256, len(f.Path)+64) + len(f.Content)
	}
	return size
}

// ErrFull reports that a volume was not saved because it would exceed a size limit.
var ErrFull = errors.New("no space left for simulated volumes")

type (
	// File is a file, directory or symbolic link in a volume.
	File = sqlstore.VolumeFile
	// Log is the log of one attempt of a container.
	Log = sqlstore.ContainerLog
)

// Store reads and writes the tables.
type Store struct {
	DB      *sqlx.DB
	Propose func(context.Context, *sqlstore.PodData) error
}

// ModeSetting names the row of the setting table that holds --pod-simulation.
const ModeSetting = "pod-simulation"

// Mode returns the stored value of --pod-simulation, which is empty for a new cluster.
func (s *Store) Mode(ctx context.Context) (mode string, err error) {
	err = s.DB.GetContext(ctx, &mode, `SELECT coalesce(max(value), '') FROM setting WHERE name = ?`, ModeSetting)
	return mode, err
}

// SetMode stores the value of --pod-simulation.
func (s *Store) SetMode(ctx context.Context, mode string) error {
	return s.Propose(ctx, &sqlstore.PodData{Settings: []sqlstore.Pair{{Name: ModeSetting, Value: mode}}})
}

// Volumes returns the handles of the stored volumes.
func (s *Store) Volumes(ctx context.Context) (handles []string, err error) {
	err = s.DB.SelectContext(ctx, &handles, `SELECT DISTINCT volume FROM volume_file ORDER BY volume`)
	return handles, err
}

// Volume returns the files of a volume, each directory before its contents. An unknown volume has none.
func (s *Store) Volume(ctx context.Context, handle string) (files []File, err error) {
	err = s.DB.SelectContext(ctx, &files, `SELECT path, type, mode, uid, gid, modified, content
		FROM volume_file WHERE volume = ? ORDER BY path <> '.', path`, handle)
	return files, err
}

// SaveVolume replaces the contents of a volume, and writes only the files that differ. Saving no files removes it.
func (s *Store) SaveVolume(ctx context.Context, handle string, files []File) error {
	stored, err := s.Volume(ctx, handle)
	if err != nil {
		return err
	}
	// Earlier releases charged less for some files, so a stored volume may be over the limit. It must not grow.
	if Size(files) > max(MaxVolumeBytes+reserve, Size(stored)) {
		return fmt.Errorf("%w: volume %s exceeds %d MiB", ErrFull, handle, MaxVolumeBytes>>20)
	}
	old := map[string]File{}
	for _, f := range stored {
		old[f.Path] = f
	}
	change := &sqlstore.PodData{Volume: handle}
	for _, f := range files {
		if !equal(f, old[f.Path]) {
			change.Files = append(change.Files, f)
		}
		delete(old, f.Path)
	}
	change.DeletePaths = slices.Sorted(maps.Keys(old))
	if len(change.Files)+len(change.DeletePaths) == 0 {
		return nil
	}
	return s.Propose(ctx, change)
}

func equal(a, b File) bool {
	return a.Type == b.Type && a.Mode == b.Mode && a.UID == b.UID && a.GID == b.GID && a.Modified == b.Modified &&
		bytes.Equal(a.Content, b.Content)
}

// Log returns the stored log of one attempt of a container.
func (s *Store) Log(ctx context.Context, podUID, container string, attempt int) (log []byte, found bool, err error) {
	err = s.DB.GetContext(ctx, &log, `SELECT log FROM container_log WHERE pod_uid = ? AND container = ? AND attempt = ?`,
		podUID, container, attempt)
	if errors.Is(err, sql.ErrNoRows) {
		return nil, false, nil
	}
	return log, err == nil, err
}

// PodsWithLogs returns the UIDs of the pods that have stored logs.
func (s *Store) PodsWithLogs(ctx context.Context) (uids []string, err error) {
	err = s.DB.SelectContext(ctx, &uids, `SELECT DISTINCT pod_uid FROM container_log ORDER BY pod_uid`)
	return uids, err
}

// LogsPerWrite is how many logs fit in one Raft entry.
const LogsPerWrite = MaxVolumeBytes / MaxLogBytes

// SaveLogs stores logs, which must be in the order of their attempts. Each container keeps its last two.
func (s *Store) SaveLogs(ctx context.Context, logs []Log) error {
	for batch := range slices.Chunk(slices.Clone(logs), LogsPerWrite) {
		for i := range batch {
			batch[i].Log = lastLines(batch[i].Log)
		}
		if err := s.Propose(ctx, &sqlstore.PodData{Logs: batch}); err != nil {
			return err
		}
	}
	return nil
}

// DeleteLogs removes all logs of the given pods.
func (s *Store) DeleteLogs(ctx context.Context, podUIDs []string) error {
	if len(podUIDs) == 0 {
		return nil
	}
	return s.Propose(ctx, &sqlstore.PodData{DeleteLogsOf: podUIDs})
}

// lastLines returns the complete lines at the end of log that fit in MaxLogBytes. If even the last line is too long,
// it keeps its timestamp and its end.
func lastLines(log []byte) []byte {
	excess := len(log) - MaxLogBytes
	if excess <= 0 {
		return log
	}
	if _, rest, _ := bytes.Cut(log[excess-1:], []byte("\n")); len(rest) > 0 {
		return rest
	}
	line := log[bytes.LastIndexByte(log[:excess], '\n')+1:]
	stamp := line[:bytes.IndexByte(line[:MaxLogBytes], ' ')+1]
	return slices.Concat(stamp, log[excess+len(stamp):])
}
