package nodes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/jmoiron/sqlx"

	"kuberow/controllers"
	"kuberow/docker"
	"kuberow/docker/dockerhost"
	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// SaveSnapshot is datadir.SaveSnapshot with the volumes that the cluster has on Docker. It saves what it can, and
// returns a line about each volume that the snapshot lacks, and its datadir.SnapshotNotices.
func SaveSnapshot(
	ctx context.Context, dir, path string, pause docker.Pauser,
) (saved sqlstore.SnapshotFile, unsaved, notices []string, err error) {
	saved, err = datadir.SaveSnapshot(ctx, dir, path, func(db *sqlx.DB) (err error) {
		if notices, err = datadir.SnapshotNotices(ctx, db); err != nil {
			return err
		}
		s := &volumeSaver{db: db, pause: pause, results: map[string]error{}}
		if err := s.saveArchives(ctx, datadir.ArchiveDir(datadir.FirstDir(dir))); err != nil {
			return err
		}
		if err := s.saveFromEngine(ctx); err != nil {
			return err
		}
		unsaved = s.describeUnsaved()
		return ctx.Err()
	})
	return saved, unsaved, notices, err
}

type volumeSaver struct {
	db      *sqlx.DB // the snapshot
	pause   docker.Pauser
	known   []knownVolume
	results map[string]error // by handle; nil for a volume that is saved
}

// knownVolume is a volume that the database refers to.
type knownVolume struct {
	Handle string
	Name   string // for the user
	Used   bool   // it has had files, which are still wanted
}

// saveArchives covers a cluster that has not run on Docker since it was restored.
func (s *volumeSaver) saveArchives(ctx context.Context, dir string) error {
	handles, err := docker.ArchivedHandles(dir)
	for _, handle := range handles {
		err := datadir.SaveVolume(ctx, s.db, handle, func(w io.Writer) error {
			archive, err := os.Open(docker.ArchivePath(dir, handle))
			if err != nil {
				return err
			}
			defer archive.Close()
			_, err = io.Copy(w, archive)
			return err
		})
		if !errors.Is(err, fs.ErrNotExist) { // otherwise a server has just moved it to the engine
			s.results[handle] = err
		}
	}
	return err
}

func (s *volumeSaver) saveFromEngine(ctx context.Context) error {
	stored, err := settings.Read(ctx, s.db)
	if err != nil || stored.Runtime.Name != settings.Docker {
		return err
	}
	if s.known, err = knownVolumes(ctx, s.db, stored.Runtime.Nodes.Count); err != nil {
		return err
	}
	engine, c, err := findVolumes(ctx, stored)
	if err != nil {
		for _, v := range s.known {
			s.fail(v.Handle, err)
		}
		return nil
	}
	defer func() { _ = engine.Close() }()
	handles := slices.DeleteFunc(docker.VolumeHandles(c), s.hasResult)
	save := func(handle string, write func(io.Writer) error) error {
		return datadir.SaveVolume(ctx, s.db, handle, write)
	}
	unsaved, err := docker.SaveVolumes(ctx, engine.Client, c.ID, handles, s.pause, save)
	for _, handle := range handles {
		s.results[handle] = unsaved[handle]
	}
	for _, v := range s.known {
		if v.Used {
			s.fail(v.Handle, errors.New("its Docker volume is missing"))
		}
	}
	return err
}

func (s *volumeSaver) hasResult(handle string) bool {
	_, found := s.results[handle]
	return found
}

// fail applies only to a volume that was not found anywhere else.
func (s *volumeSaver) fail(handle string, reason error) {
	if !s.hasResult(handle) {
		s.results[handle] = reason
	}
}

func (s *volumeSaver) describeUnsaved() (lines []string) {
	names := map[string]string{}
	for _, v := range s.known {
		names[v.Handle] = v.Name
	}
	for _, handle := range slices.Sorted(maps.Keys(s.results)) {
		if err := s.results[handle]; err != nil {
			reason := strings.ReplaceAll(err.Error(), "\n", "; ")
			lines = append(lines, cmp.Or(names[handle], "volume "+handle)+": "+reason)
		}
	}
	return lines
}

// findVolumes returns the current engine, provided that it is the one with the cluster's volumes.
func findVolumes(ctx context.Context, stored settings.Stored) (*dockerhost.Engine, *dockerhost.Cluster, error) {
	ctx, cancel := context.WithTimeout(ctx, engineTimeout)
	defer cancel()
	engine, err := dockerhost.Connect(ctx)
	if err != nil {
		return nil, nil, err
	}
	c, err := engine.Cluster(ctx, datadir.DockerName(stored.ClusterID))
	err = errors.Join(err, engine.Identify(ctx))
	if last := stored.Runtime; err == nil && !c.Exists() && last.Cluster == c.ID && last.Engine != engine.Identity {
		err = fmt.Errorf("the engine at %s is not the one that ran this cluster at %s", engine.Host, last.Engine.Host)
	}
	if err != nil {
		_ = engine.Close()
		return nil, nil, err
	}
	return engine, c, nil
}

func knownVolumes(ctx context.Context, db *sqlx.DB, disks int) (known []knownVolume, err error) {
	const query = `
		SELECT coalesce(pv ->> '$.spec.csi.volumeHandle', '') AS handle,
			coalesce('claim ' || (pv ->> '$.spec.claimRef.namespace') || '/' || (pv ->> '$.spec.claimRef.name'),
				'volume ' || (pv ->> '$.metadata.name'), '') AS name,
			pv ->> '$.metadata.annotations."kuberow.dev/volume-created"' IS NOT NULL AND (pv ->> '$.status.phase' IS 'Bound'
				OR pv ->> '$.spec.persistentVolumeReclaimPolicy' IS 'Retain') AS used
		FROM (SELECT iif(json_valid(value), value, '{}') AS pv FROM live JOIN kv USING (id)
			WHERE live.key GLOB '/registry/persistentvolumes/*')
		WHERE pv ->> '$.spec.csi.driver' = ?`
	if err := db.SelectContext(ctx, &known, query, controllers.VolumeDriver); err != nil {
		return nil, fmt.Errorf("list the PersistentVolumes: %w", err)
	}
	for _, node := range controllers.FleetNames(disks) {
		known = append(known, knownVolume{Handle: docker.DiskHandle(node), Name: "the disk of " + node})
	}
	return known, nil
}
