package simulator

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"kuberow/internal/base/atomicfile"
	"kuberow/simulator/internal/vfs"
	"kuberow/simulator/podstore"
)

// Scratch files are those that a real node keeps only for a running pod: its emptyDirs and its containers' writable
// layers. They are kept in [Config.ScratchFile], because a restart of the server must not undo a kubectl exec.
// They stay out of the database, whose volume_file shows what outlives a pod.

// scratchDelay is long, because many pods append to a file all the time. An exec and Close save at once.
const scratchDelay = 30 * time.Second

// scratchChanges is the stored form of a volume: how it differs from its image.
type scratchChanges struct {
	Files   []podstore.File `json:"files"`
	Removed []string        `json:"removed"`
	Memory  []byte          `json:"memory,omitempty"` // instead of the others; see memoryKeeper
}

// scratchVolume is a writable layer or an emptyDir.
type scratchVolume struct {
	*vfs.Volume
	image   *vfs.Volume
	changed bool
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
		r.scratchChanged()
	}
	if strings.HasPrefix(key, emptyDirPrefix) {
		r.scratchChanged()
	}
	if !r.reports.resuming || !r.config.RepeatScripts { // a server such as Redis reads its files when it starts
		r.restoreVolume(key, v)
	}
}

func (r *Runtime) scratchChanged() {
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

// saveScratch is a part of save. The file holds all pods, so it is not written each time that one of them exits.
func (r *Runtime) saveScratch(onlyIfDue bool) error {
	var all map[string]scratchChanges
	r.kernel.Do(func() {
		switch due := r.storage.scratchDue; {
		case due.IsZero():
		case onlyIfDue && due.After(r.kernel.Now()):
			r.saveAfter(due.Sub(r.kernel.Now()))
		default:
			all = r.collectScratch()
			r.storage.scratchDue = time.Time{}
		}
	})
	if all == nil {
		return nil
	}
	text, _ := json.Marshal(all) // every field can be encoded
	err := atomicfile.Write(r.config.ScratchFile, text, atomicfile.Options{})
	if err != nil {
		r.kernel.Do(func() { r.saveScratchAfter(saveRetry) })
	}
	return err
}

func (r *Runtime) collectScratch() map[string]scratchChanges {
	all := map[string]scratchChanges{}
	for key, stored := range r.storage.scratch {
		if r.awaitsMount(scratchOwner(key)) {
			all[key] = stored
		}
	}
	for _, p := range r.pods {
		p.collectMemory(all)
		for key, v := range p.scratch {
			// An unchanged emptyDir is stored too, which tells the next start that none of its files were lost.
			wanted := v.changed || strings.HasPrefix(key, emptyDirPrefix)
			fits := r.config.MaxScratchBytes == 0 || v.Size() <= r.config.MaxScratchBytes
			if wanted && fits && !p.confidential() {
				all[key] = v.changes()
			}
		}
	}
	return all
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
func (r *Runtime) loadScratch() (all map[string]scratchChanges) {
	if r.config.ScratchFile == "" {
		return nil
	}
	text, err := os.ReadFile(r.config.ScratchFile)
	if err == nil {
		err = json.Unmarshal(text, &all)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		r.config.Logger.Warn("failed to restore the files of simulated containers", "error", err)
		return nil
	}
	return all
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

func (v *scratchVolume) changes() scratchChanges {
	written, removed := v.Changes(v.image)
	return scratchChanges{Files: toFiles(written), Removed: removed}
}

// restore changes files in place, because programs have them open.
func (v *scratchVolume) restore(c scratchChanges, now func() time.Time) {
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
