package simulator

import (
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"kuberow/simulator/internal/vfs"
	"kuberow/simulator/podstore"
)

// Scratch files are those that a real node keeps only for a running pod: its emptyDirs and its containers' writable
// layers. They are kept in [Config.ScratchFile], because a restart of the server must not undo a kubectl exec.
// They stay out of the database, whose volume_file shows what outlives a pod.

// scratchDelay is long, because many pods append to a file all the time. An exec and Close save at once.
const scratchDelay = 30 * time.Second

// scratchVolume is a writable layer or an emptyDir.
type scratchVolume struct {
	*vfs.Volume
	image   *vfs.Volume
	changed bool // since it was created from its image
	warned  bool // that it is too large to save
}

// trackScratch registers a volume under a container's ID or an emptyDir's handle.
func (p *pod) trackScratch(key string, volume, image *vfs.Volume) {
	r := p.runtime
	if r.config.ScratchFile == "" {
		return
	}
	if p.scratch == nil {
		p.scratch = map[string]*scratchVolume{}
	}
	v := &scratchVolume{Volume: volume, image: image}
	p.scratch[key] = v
	volume.OnChange = func() {
		v.changed = true
		r.scratchChanged(key)
		r.warnIfTooLarge(key, v)
	}
	if _, stored := r.storage.scratch[key]; !stored && strings.HasPrefix(key, emptyDirPrefix) {
		r.scratchChanged(key)
	}
	if !r.reports.resuming || !r.config.RepeatScripts { // a server such as Redis reads its files when it starts
		r.restoreVolume(key, v)
	}
}

// scratchChanged schedules the save of one key of the ScratchFile.
func (r *Runtime) scratchChanged(key string) {
	r.storage.scratchCurrent[key] = false
	r.noteWriter(key)
	r.saveScratchLater()
}

func (r *Runtime) saveScratchLater() {
	r.saveScratchAfter(max(scratchDelay, r.reports.jumpEnd.Sub(r.kernel.Now())))
}

func (r *Runtime) saveScratchAfter(d time.Duration) {
	r.storage.scratchDue = earliest(r.storage.scratchDue, r.kernel.Now().Add(d))
	r.saveAfter(d)
}

func (p *pod) hasScratchEmptyDir() bool {
	for key := range p.scratch {
		if strings.HasPrefix(key, emptyDirPrefix) {
			return true
		}
	}
	return false
}

// saveScratch is a part of save. It adds the keys that it could not save to failures.
func (r *Runtime) saveScratch(onlyIfDue bool, failures map[string]error) error {
	s := &r.storage
	var changed map[string]podstore.Changes
	var removed []string
	r.kernel.Do(func() {
		switch due := s.scratchDue; {
		case due.IsZero():
		case onlyIfDue && due.After(r.kernel.Now()):
			r.saveAfter(due.Sub(r.kernel.Now()))
		default:
			changed, removed = r.takeScratch()
			s.scratchDue = time.Time{}
		}
	})
	if len(changed)+len(removed) == 0 {
		return nil
	}
	err := s.scratchFile.Save(changed, removed)
	if err == nil {
		return nil
	}
	err = fmt.Errorf("changes to emptyDirs and containers' own files %s: %w", notSaved, err)
	r.kernel.Do(func() {
		for key := range changed {
			s.scratchCurrent[key] = false
			failures[key] = err
		}
		for _, key := range removed {
			s.scratchCurrent[key] = false
		}
		r.saveScratchAfter(saveRetry)
	})
	return err
}

// takeScratch returns what the ScratchFile lacks and what it must lose, and counts both as saved.
func (r *Runtime) takeScratch() (changed map[string]podstore.Changes, removed []string) {
	wanted := r.wantedScratch()
	current := r.storage.scratchCurrent
	for key := range current {
		if wanted[key] == nil {
			removed = append(removed, key)
			delete(current, key)
		}
	}
	changed = map[string]podstore.Changes{}
	for key, changes := range wanted {
		if !current[key] {
			changed[key] = changes()
			current[key] = true
		}
	}
	return changed, removed
}

// wantedScratch returns the keys that belong in the ScratchFile, each with a function that returns its content.
func (r *Runtime) wantedScratch() map[string]func() podstore.Changes {
	wanted := map[string]func() podstore.Changes{}
	for key, stored := range r.storage.scratch {
		if r.awaitsMount(scratchOwner(key)) {
			wanted[key] = func() podstore.Changes { return stored }
		}
	}
	for _, p := range r.pods {
		if p.confidential() {
			continue
		}
		p.collectMemory(wanted)
		for key, v := range p.scratch {
			// An unchanged emptyDir is stored too, which tells the next start that none of its files were lost.
			hasContent := v.changed || strings.HasPrefix(key, emptyDirPrefix)
			if hasContent && !r.isTooLarge(v) {
				wanted[key] = v.changes
			}
		}
	}
	return wanted
}

func (r *Runtime) isTooLarge(v *scratchVolume) bool {
	return r.config.MaxScratchBytes > 0 && v.Size() > r.config.MaxScratchBytes
}

// warnIfTooLarge emits one event for a volume that has outgrown [Config.MaxScratchBytes].
func (r *Runtime) warnIfTooLarge(key string, v *scratchVolume) {
	c := r.storage.writers[key]
	if v.warned || c == nil || !r.isTooLarge(v) {
		return
	}
	v.warned = true
	what := "The files of container " + c.Name
	if strings.HasPrefix(key, emptyDirPrefix) {
		what = "The files in emptyDir " + path.Base(key)
	}
	c.event(corev1.EventTypeWarning, "VolumeNotSaved", fmt.Sprintf(
		"%s are lost if you leave the exercise while they exceed %d MiB", what, r.config.MaxScratchBytes>>20))
}

// awaitsMount reports whether a stored volume can still be mounted, as when a container restarts after its back-off.
func (r *Runtime) awaitsMount(key string) bool {
	rest, isEmptyDir := strings.CutPrefix(key, emptyDirPrefix)
	if !isEmptyDir {
		return r.containers[key] != nil && r.containers[key].running()
	}
	uid, _, _ := strings.Cut(rest, "/")
	p := r.pods[types.UID(uid)]
	return p != nil && p.ready || r.reserved[types.UID(uid)]
}

// loadScratch only warns about a damaged file, because pods can run without it.
func (r *Runtime) loadScratch() {
	if r.config.ScratchFile == "" {
		return
	}
	s := &r.storage
	s.scratchFile.Path = r.config.ScratchFile
	var err error
	if s.scratch, err = s.scratchFile.Load(); err != nil {
		r.config.Logger.Warn("failed to restore the files of simulated containers; delete the file if it is damaged",
			"error", err)
	}
	for key := range s.scratch {
		s.scratchCurrent[key] = true
	}
}

// restoreScratch runs after repeated scripts have reached their first wait. Any earlier, a script would create its
// files a second time, including those that the student has deleted since.
func (r *Runtime) restoreScratch() {
	for _, p := range r.pods {
		for key, v := range p.scratch {
			r.restoreVolume(key, v)
		}
	}
}

func (r *Runtime) restoreVolume(key string, v *scratchVolume) {
	if stored, found := r.storage.scratch[key]; found {
		v.restore(stored, r.kernel.Now)
		delete(r.storage.scratch, key)
	}
}

func (v *scratchVolume) changes() podstore.Changes {
	written, removed := v.Changes(v.image)
	return podstore.Changes{Files: toFiles(written), Removed: removed}
}

// restore changes files in place, because programs have them open.
func (v *scratchVolume) restore(c podstore.Changes, now func() time.Time) {
	wanted := map[string]string{} // the type of each file
	for _, f := range c.Files {
		wanted[f.Path] = f.Type
	}
	stale := slices.Clone(c.Removed)
	written, _ := v.Changes(v.image)
	for _, f := range toFiles(written) {
		fileType, stored := wanted[f.Path]
		if stored && fileType != f.Type || !stored && !v.image.Has(f.Path) {
			stale = append(stale, f.Path)
		}
	}
	slices.Sort(stale)
	files := vfs.New(vfs.User{}, now, vfs.Mount{Path: "/", Volume: v.Volume})
	for _, name := range slices.Backward(stale) {
		_ = files.Remove("/" + name) // root may, and a directory's contents come first
	}
	v.Put(toEntries(c.Files)...)
	v.changed = true
}
