package crossings

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"kuberow/server/feature"
)

// The events in this file return the cluster to an earlier state, or replace it with a copy.

// canLeave is false while the containers of a cluster that would be replaced cannot be removed.
func (r *run) canLeave() bool { return !r.engineMissing() }

// keepState returns a function that takes the model and the watches' expectations back to the present.
func (r *run) keepState() (rewind func()) {
	objects := slices.Clone(r.model)
	changes := len(r.changes)
	return func() {
		r.model = objects
		r.changes = r.changes[:changes]
	}
}

// upToDateMember returns a member that has applied every acknowledged write, and its revision.
func (r *run) upToDateMember() (*member, int64) {
	m := r.anyMember()
	var list stored
	r.get(m, namespaces.path(""), &list)
	return m, list.revision()
}

// continueWith stops the cluster, and starts its copy with the command that kuberow printed.
func (r *run) continueWith(output string, original []*member, features combination) {
	r.stop(os.Interrupt, original...)
	if !r.has(feature.Ephemeral) {
		r.leaveEngine(original[0].dir)
	}
	r.features = features.without(feature.Members, feature.RaftFaults, feature.Ephemeral)
	r.launchMember(r.members[0], plainStart, r.printed(output))
	r.awaitReady(r.members...)
}

var snapshotAndRestore = event{
	name: "a snapshot is saved and restored", weight: 2, possible: (*run).canLeave,
	happen: func(r *run) {
		original := r.members
		source, _ := r.upToDateMember()
		file := r.newPath("snapshot")
		r.kuberow("snapshot", "save", file, "--data-dir", source.dir)
		rewind := r.keepState()
		r.work()
		changes := r.changes
		rewind()
		args := []string{"snapshot", "restore", file, "--data-dir", r.moveTo("restored")}
		if r.oneIn(2) {
			args = append(args, "--pki", filepath.Join(source.dir, "pki"))
		}
		if r.oneIn(2) {
			args = append(args, "--bump-revision=1000000", "--mark-compacted")
			r.changes = changes // a client that saw the lost writes must be told to list again
		}
		r.continueWith(r.kuberow(args...), original, r.features.without(feature.Deterministic))
	},
}

var fork = event{
	name: "a fork takes over", weight: 2, possible: (*run).canLeave,
	happen: func(r *run) {
		original := r.members
		source, revision := r.upToDateMember()
		args := []string{"fork", "--data-dir", source.dir}
		if r.oneIn(2) {
			args = append(args, "--at", strconv.FormatInt(revision, 10))
			rewind := r.keepState()
			r.work()
			rewind()
		}
		features := r.features.without(
			feature.Docker, feature.SeparateNodes, feature.RealNodes, feature.Import, feature.Deterministic)
		if r.features.hasAny(feature.RealNodes, feature.Import) {
			features = features.with(feature.ImportFork)
		}
		output := r.kuberow(append(args, r.moveTo("fork"))...)
		r.continueWith(output, original, features.with(feature.Fork, feature.Simulated))
	},
}

// After kill -9, the copy includes the write-ahead log.
var copyDirectory = event{
	name: "the directory is copied, and the original is deleted", weight: 1,
	possible: func(r *run) bool { return r.canRestart() && r.canLeave() },
	happen: func(r *run) {
		r.stop(r.anySignal(), r.members...)
		r.closeReaders()
		original := r.home
		r.home = r.newPath("copy")
		r.must(os.CopyFS(r.home, os.DirFS(original)))
		r.must(os.RemoveAll(original))
		for _, m := range r.members {
			m.dir = filepath.Join(r.home, filepath.Base(m.dir))
		}
		kind := r.anyStart()
		if r.has(feature.Docker) {
			kind = flaggedStart // a copy takes over the containers only if it is told to use Docker
		}
		r.startAll(kind)
	},
}

// restoreInPlace follows docs/snapshots.md, while readers have the database open.
var restoreInPlace = event{
	name:     "a copy of cluster.db is put back in place",
	possible: func(r *run) bool { return r.canRestart() && r.isWritable() && !r.has(feature.Members) },
	happen: func(r *run) {
		m := r.members[0]
		database := filepath.Join(m.dir, "cluster.db")
		r.checkReaders()
		r.closeReaders()
		r.stop(os.Interrupt, m)
		backup := r.readFile(database)
		rewind := r.keepState()

		r.openReaders() // on a database without a WAL
		r.start(r.anyStart(), m)
		r.work()
		r.checkReaders()
		r.createValue(configMaps, "default") // which is still in the WAL after kill -9
		r.stop(pick(r, os.Interrupt, os.Kill, os.Kill), m)

		r.note("move -wal and -shm away, and copy the backup over %s", database)
		for _, suffix := range []string{"-shm", "-wal"} {
			// A reader that notices the first move removes an empty WAL.
			if err := os.Rename(database+suffix, r.newPath("moved")); !errors.Is(err, fs.ErrNotExist) {
				r.must(err)
			}
		}
		r.must(os.WriteFile(database, backup, 0o600))
		rewind()
		if r.oneIn(2) {
			r.closeReaders()
		}
		if !bytes.Equal(r.readFile(database), backup) {
			r.violate(readersOnlyRead, "the restored %s has changed", database)
			r.t.FailNow()
		}
		r.start(r.anyStart(), m)
	},
}

// restoreOnNode follows docs/administration.md. Revisions continue, so watches must still get the undone writes.
var restoreOnNode = event{
	name: "etcd is restored on the control plane node", weight: 6,
	possible: func(r *run) bool { return r.has(feature.SystemPods) },
	happen: func(r *run) {
		ssh := func(script string, args ...any) []string {
			return []string{"ssh", "--data-dir", r.members[0].dir, "control-plane", fmt.Sprintf(script, args...)}
		}
		const credentials = "--cacert=ca.crt --cert=server.crt --key=server.key"
		r.kuberow(ssh("cd /etc/kubernetes/pki/etcd && etcdctl %s snapshot save /opt/backup.db", credentials)...)
		objects := slices.Clone(r.model)
		r.work()
		undone, _ := r.createValue(configMaps, "default")
		dir := r.newName("/var/lib/etcd")
		r.kuberow(ssh("etcdutl snapshot restore /opt/backup.db --data-dir=%s", dir)...)

		// Clients do not wait for the administrator's command to return.
		edit := ssh("sed -i '/path:/s,/var/lib/etcd.*,%s,' /etc/kubernetes/manifests/etcd.yaml", dir)
		r.launch(r.dir, edit...)
		if r.oneIn(4) && r.canRestart() {
			r.await("etcd to stop", func() error {
				answer := r.members[0].api.send(http.MethodGet, undone.path(), "")
				return expect(!answer.ok(), answer.String())
			})
			r.restartAll(os.Kill, r.anyStart())
			r.kuberow(edit...) // the first one was not acknowledged
		}
		r.await("the restore", func() error {
			answer := r.members[0].api.send(http.MethodGet, undone.path(), "")
			return expect(answer.code == http.StatusNotFound, answer.String())
		})
		r.model = objects
	},
}
