package simulator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"kuberow/api/auth"
	"kuberow/controllers/kubelet"
	"kuberow/simulator/internal/vfs"
	"kuberow/simulator/podstore"
)

// Volumes are saved when a container exits and before an exec or sync returns. Others wait for saveDelay, and longer in
// a large volume, because each save writes every changed file to the Raft log.
const (
	saveDelay          = time.Second
	saveBytesPerSecond = 256 << 10
	jumpSaveDelay      = 10 * time.Minute
	saveRetry          = 10 * time.Second
	saveTimeout        = 10 * time.Second
)

const notSaved = "could not be saved, and are lost if the server stops"

// storage is what outlives the Runtime.
type storage struct {
	saving sync.Mutex // orders the saves; taken outside the kernel

	quota    vfs.Quota
	volumes  map[string]*vfs.Volume // by handle
	withLogs map[string]bool        // UIDs of pods
	pauses   podstore.Pauses

	due         time.Time // zero if the following are empty
	dirty       map[string]bool
	exited      []*container
	deletedLogs []string
	pausesDirty bool

	scratchFile    podstore.Scratch            // used outside the kernel, under saving
	scratch        map[string]podstore.Changes // as stored, until they are mounted
	scratchCurrent map[string]bool             // for each key that the file may have: whether its row is up to date
	scratchDue     time.Time                   // zero if the file is up to date

	sessions []*session            // the open ones
	writers  map[string]*container // by handle or scratch key: the last to write, until it is saved or has an event
}

// saveBatch is a copy of the unsaved changes.
type saveBatch struct {
	volumes     map[string][]podstore.File
	exited      []*container
	logs        []podstore.Log
	deletedLogs []string
	pauses      podstore.Pauses
	failures    map[string]error // by handle or scratch key
}

func (r *Runtime) load(ctx context.Context) error {
	s := &r.storage
	store := r.config.Store
	s.quota.Limit = podstore.MaxTotalBytes
	s.volumes = map[string]*vfs.Volume{}
	s.withLogs = map[string]bool{}
	s.dirty = map[string]bool{}
	s.writers = map[string]*container{}
	s.scratchCurrent = map[string]bool{}
	if store == nil {
		return nil
	}
	r.loadScratch()
	if err := r.loadPauses(ctx); err != nil {
		return err
	}
	handles, err := store.Volumes(ctx)
	if err != nil {
		return err
	}
	for _, handle := range handles {
		files, err := store.Volume(ctx, handle)
		if err != nil {
			return err
		}
		r.storedVolume(handle).Put(toEntries(files)...)
	}
	uids, err := store.PodsWithLogs(ctx)
	for _, uid := range uids {
		s.withLogs[uid] = true
	}
	return err
}

func (r *Runtime) saveAfter(d time.Duration) {
	if due := earliest(r.storage.due, r.kernel.Now().Add(d)); !due.Equal(r.storage.due) {
		r.storage.due = due
		r.requestReport()
	}
}

func (r *Runtime) volumeChanged(handle string, size int64) {
	r.storage.dirty[handle] = true
	r.noteWriter(handle)
	jump := min(r.reports.jumpEnd.Sub(r.kernel.Now()), jumpSaveDelay)
	r.saveAfter(max(jump, saveDelay+time.Duration(size/saveBytesPerSecond)*time.Second))
}

// noteWriter records who must learn of a failure to save a handle or scratch key.
func (r *Runtime) noteWriter(key string) {
	writer := r.kernel.Current()
	if writer == nil {
		return
	}
	r.storage.writers[key] = r.containers[writer.Container.ID]
	for _, s := range r.storage.sessions {
		if writer.SameCommand(s.process) && !slices.Contains(s.written, key) {
			s.written = append(s.written, key)
		}
	}
}

// storeResults schedules the save of what an exited container leaves behind.
func (c *container) storeResults() {
	r := c.pod.runtime
	if r.config.Store == nil {
		return
	}
	// The log of a pod that is about to disappear is not worth two writes.
	if meta := &c.pod.spec.ObjectMeta; c.log.end() > 0 && (meta.DeletionTimestamp == nil || len(meta.Finalizers) > 0) {
		r.storage.exited = append(r.storage.exited, c)
	}
	if once, _ := runsOnce(c.pod.spec, c.Name); once && !isMain(c.pod.spec, c.Name) && c.ExitCode == 0 {
		c.storeEmptyDirs()
		if c.pod.hasScratchEmptyDir() { // an older copy would replace these files
			r.saveScratchAfter(0)
		}
	}
	r.saveAfter(0)
}

const (
	usesSecrets  = "the pod uses Secrets that are encrypted at rest"
	logNotStored = "kuberow: this log was not stored, because " + usesSecrets + "\n"
)

// confidential reports whether the pod's logs and emptyDirs must stay out of the database. Upstream keeps them on the
// node, and they may hold a copy of a Secret.
func (p *pod) confidential() bool {
	if !p.runtime.config.Cluster.Encryption.Encrypts() {
		return false
	}
	spec := *p.spec
	spec.Spec.ImagePullSecrets = nil // its containers cannot read these
	return p.readSecrets || len(auth.PodSecrets(&spec)) > 0
}

// noteAPIRequest marks a pod that asks the API for Secrets. The responses to writes contain their values too.
func (p *pod) noteAPIRequest(request *http.Request) {
	if slices.Contains(strings.Split(request.URL.Path, "/"), "secrets") {
		p.readSecrets = true
	}
}

func (r *Runtime) deleteLogs(uid string) {
	if s := &r.storage; s.withLogs[uid] {
		delete(s.withLogs, uid)
		s.deletedLogs = append(s.deletedLogs, uid)
		r.saveAfter(0)
	}
}

func (r *Runtime) saveIfDue(ctx context.Context) {
	var due bool
	r.kernel.Do(func() { due = !r.storage.due.IsZero() && !r.storage.due.After(r.kernel.Now()) })
	if due {
		r.saveOrWarn(ctx, true)
	}
}

// saveOrWarn returns the error of each handle and scratch key that it could not save.
func (r *Runtime) saveOrWarn(ctx context.Context, scratchOnlyIfDue bool) map[string]error {
	failures, err := r.saveChanges(ctx, scratchOnlyIfDue)
	if err != nil && ctx.Err() == nil {
		r.config.Logger.Warn("failed to store the volumes or logs of simulated pods; retrying", "error", err)
	}
	return failures
}

// save stores all changes. After an error they are still unsaved, and a later report tries again.
func (r *Runtime) save(ctx context.Context) error {
	_, err := r.saveChanges(ctx, false)
	return err
}

func (r *Runtime) saveChanges(ctx context.Context, scratchOnlyIfDue bool) (map[string]error, error) {
	s := &r.storage
	s.saving.Lock()
	defer s.saving.Unlock()
	var batch saveBatch
	r.kernel.Do(func() { batch = r.takeBatch() })
	if r.config.Store == nil {
		r.kernel.Do(func() { clear(s.writers) })
		return nil, nil
	}
	err := errors.Join(batch.write(ctx, r.config.Store), r.saveScratch(scratchOnlyIfDue, batch.failures))
	r.kernel.Do(func() {
		stored := len(batch.exited) - len(batch.logs)
		for _, c := range batch.exited[:stored] {
			if !c.pod.confidential() {
				c.log = nil
			}
		}
		s.exited = slices.Concat(batch.exited[stored:], s.exited)
		for handle := range batch.volumes {
			s.dirty[handle] = true
		}
		s.pausesDirty = s.pausesDirty || batch.pauses != nil
		r.reportFailures(batch.failures)
		s.deletedLogs = append(s.deletedLogs, batch.deletedLogs...)
		if err != nil {
			r.saveAfter(saveRetry)
		}
	})
	return batch.failures, err
}

// reportFailures records the result of a save. A container's own command does not wait for one, so its pod gets an
// event.
func (r *Runtime) reportFailures(failures map[string]error) {
	s := &r.storage
	for _, key := range slices.Sorted(maps.Keys(failures)) {
		if c := s.writers[key]; c != nil {
			c.event(corev1.EventTypeWarning, "FailedVolumeSave", failures[key].Error())
		}
	}
	maps.DeleteFunc(s.writers, func(key string, _ *container) bool {
		current, isScratch := s.scratchCurrent[key]
		unsaved := s.dirty[key] || isScratch && !current
		return failures[key] != nil || !unsaved
	})
}

func (r *Runtime) takeBatch() saveBatch {
	s := &r.storage
	batch := saveBatch{volumes: map[string][]podstore.File{}, deletedLogs: s.deletedLogs, failures: map[string]error{}}
	for handle := range s.dirty {
		batch.volumes[handle] = nil
		if s.volumes[handle] != nil {
			batch.volumes[handle] = toFiles(r.storedEntries(handle))
		}
	}
	for _, c := range s.exited {
		if r.containers[c.ID] == c {
			batch.exited = append(batch.exited, c)
			batch.logs = append(batch.logs, c.finalLog())
			s.withLogs[string(c.pod.spec.UID)] = true
		}
	}
	if s.pausesDirty {
		batch.pauses = s.pauses
	}
	s.pausesDirty = false
	clear(s.dirty)
	s.due = time.Time{}
	s.exited = nil
	s.deletedLogs = nil
	return batch
}

func (c *container) finalLog() podstore.Log {
	var text bytes.Buffer
	w := logWriter{options: kubelet.LogOptions{Timestamps: true}, stdout: &text, stderr: &text}
	chunks := c.viewLog().chunks
	if c.pod.confidential() {
		chunks = []chunk{{at: c.now(), text: []byte(logNotStored)}}
	}
	_ = w.write(chunks) // a bytes.Buffer does not fail
	pod := c.pod.spec
	return podstore.Log{
		Namespace: pod.Namespace, Pod: pod.Name, PodUID: string(pod.UID), Container: c.Name, Attempt: c.Attempt,
		Log: text.Bytes(),
	}
}

// write removes from the batch what it has stored.
func (b *saveBatch) write(ctx context.Context, store *podstore.Store) error {
	ctx, cancel := context.WithTimeout(ctx, saveTimeout)
	defer cancel()
	var errs []error
	for _, handle := range slices.Sorted(maps.Keys(b.volumes)) {
		if err := store.SaveVolume(ctx, handle, b.volumes[handle]); err != nil {
			b.failures[handle] = fmt.Errorf("changes to volume %s %s: %w", handle, notSaved, err)
			errs = append(errs, b.failures[handle])
		} else {
			delete(b.volumes, handle)
		}
	}
	err := errors.Join(b.writeLogs(ctx, store), store.DeleteLogs(ctx, b.deletedLogs))
	if err == nil && b.pauses != nil {
		err = store.SavePauses(ctx, b.pauses)
	}
	if err == nil {
		b.deletedLogs = nil
		b.pauses = nil
	}
	return errors.Join(append(errs, err)...)
}

// writeLogs keeps its progress after an error. When all containers of a large cluster exit together, their logs take
// longer than one saveTimeout.
func (b *saveBatch) writeLogs(ctx context.Context, store *podstore.Store) error {
	for logs := range slices.Chunk(b.logs, podstore.LogsPerWrite) {
		if err := store.SaveLogs(ctx, logs); err != nil {
			return err
		}
		b.logs = b.logs[len(logs):]
	}
	return nil
}
