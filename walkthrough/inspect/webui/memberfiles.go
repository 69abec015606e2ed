package webui

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"strconv"

	"kuberow/raftlog"
	"kuberow/server/datadir"
)

// kuberow cluster up, lessons and labs keep their members in DIR/1, DIR/2 and so on. Those files show both sides of a
// partition, which no member can see over the network, and the logs of stopped members.

// membersDir returns the DIR of a database at DIR/NUMBER/cluster.db, and otherwise "".
func membersDir(database string) string {
	dir, err := filepath.Abs(filepath.Dir(database))
	if err != nil || filepath.Base(database) != "cluster.db" {
		return ""
	}
	name := filepath.Base(dir)
	if number, err := strconv.Atoi(name); err != nil || strconv.Itoa(number) != name {
		return ""
	}
	return filepath.Dir(dir)
}

// memberFiles holds the members' databases by directory. One goroutine uses it.
type memberFiles map[string]*memberFile

type memberFile struct {
	viewer    *datadir.Viewer // open only while the member runs
	clusterID int64
	log       *raftlog.Excerpt
	stopped   bool
	lock      lockWatch
}

// read returns the readable files of the shown cluster, by member ID.
func (files memberFiles) read(ctx context.Context, shown source) map[uint64]*memberFile {
	parent := membersDir(shown.Path())
	var clusterID int64
	if parent == "" || shown.Reader().GetContext(ctx, &clusterID, selectClusterID) != nil {
		return nil
	}
	dirs, _ := datadir.Members(parent) // the picture marks a member without a file
	for dir, f := range files {
		if !slices.Contains(dirs, dir) {
			f.close()
			delete(files, dir)
		}
	}
	found := map[uint64]*memberFile{}
	for _, dir := range dirs {
		if files[dir] == nil {
			files[dir] = &memberFile{}
		}
		f := files[dir]
		if f.refresh(ctx, dir) != nil || f.clusterID != clusterID {
			continue
		}
		if found[f.log.Member] == nil || !f.stopped { // a running member wins over a copy of it
			found[f.log.Member] = f
		}
	}
	return found
}

func (files memberFiles) close() {
	for _, f := range files {
		f.close()
	}
}

const selectClusterID = `SELECT cluster_id FROM store`

// refresh does not read the log of a stopped member again until its files change.
func (f *memberFile) refresh(ctx context.Context, dir string) (err error) {
	path := filepath.Join(dir, "cluster.db")
	state, tested := f.lock.check(path)
	f.stopped = state == stateStopped
	if !tested && f.log != nil {
		return nil
	}
	f.log, err = f.readLog(ctx, path)
	if f.stopped {
		f.close()
	}
	return err
}

func (f *memberFile) readLog(ctx context.Context, path string) (_ *raftlog.Excerpt, err error) {
	if f.viewer == nil || f.viewer.Check(ctx) != nil {
		f.close()
		if f.viewer, err = datadir.OpenViewer(ctx, path); err != nil {
			return nil, err
		}
	}
	if f.viewer.Path != path && !f.stopped {
		return nil, fmt.Errorf("%s has an older schema, and its copy does not show new entries", path)
	}
	if err := f.viewer.DB.GetContext(ctx, &f.clusterID, selectClusterID); err != nil {
		return nil, err
	}
	return raftlog.ReadExcerpt(ctx, f.viewer.DB)
}

func (f *memberFile) close() {
	if f.viewer != nil {
		_ = f.viewer.Close() // it has only read
		f.viewer = nil
	}
}
