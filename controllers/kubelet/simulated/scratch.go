package simulated

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"reflect"
	"slices"
	"time"

	"kuberow/controllers/kubelet/simulated/internal/vfs"
	"kuberow/controllers/kubelet/simulated/podstore"
	"kuberow/internal/base/atomicfile"
)

// Scratch files are those that a real node keeps only for a running pod: its emptyDirs and its containers' writable
// layers. An exercise keeps them in [Config.ScratchFile], so that resuming it does not undo a student's kubectl exec.
// They stay out of the database, whose volume_file shows what outlives a pod.

// scratchDelay is long, because many pods append to a file all the time. An exec and Close save at once.
const scratchDelay = 30 * time.Second

// scratchChanges is the stored form of a volume: how it differs from its image.
type scratchChanges struct {
	Files   []podstore.File `json:"files"`
	Removed []string        `json:"removed"`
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
		r.storage.scratchDirty = true
		r.saveAfter(max(scratchDelay, r.reports.jumpEnd.Sub(r.kernel.Now())))
	}
}

// saveScratch is a part of save.
func (r *Runtime) saveScratch() error {
	var all map[string]scratchChanges
	r.kernel.Do(func() {
		if r.storage.scratchDirty {
			all = r.collectScratch()
		}
		r.storage.scratchDirty = false
	})
	if all == nil {
		return nil
	}
	text, _ := json.Marshal(all) // every field can be encoded
	err := atomicfile.Write(r.config.ScratchFile, text, atomicfile.Options{})
	if err != nil {
		r.kernel.Do(func() { r.storage.scratchDirty = true })
	}
	return err
}

func (r *Runtime) collectScratch() map[string]scratchChanges {
	all := map[string]scratchChanges{}
	for _, p := range r.pods {
		for key, v := range p.scratch {
			if v.changed && v.Size() <= podstore.MaxVolumeBytes && !p.confidential() {
				all[key] = v.changes()
			}
		}
	}
	return all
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

// restoreScratch runs after the restarted commands have reached their first wait. Any earlier, a command would create
// its files a second time, including those that the student has deleted since.
func (r *Runtime) restoreScratch() {
	for _, p := range r.pods {
		for key, v := range p.scratch {
			if stored, found := r.storage.scratch[key]; found {
				v.restore(stored, r.kernel.Now)
			}
		}
	}
	r.storage.scratch = nil
}

func (v *scratchVolume) changes() (c scratchChanges) {
	original := filesByPath(v.image)
	for _, f := range toFiles(v.Entries()) {
		if !reflect.DeepEqual(f, original[f.Path]) {
			c.Files = append(c.Files, f)
		}
		delete(original, f.Path)
	}
	for name := range original {
		c.Removed = append(c.Removed, name)
	}
	return c
}

// restore changes files in place, because programs have them open.
func (v *scratchVolume) restore(c scratchChanges, now func() time.Time) {
	wanted := filesByPath(v.image)
	for _, name := range c.Removed {
		delete(wanted, name)
	}
	for _, f := range c.Files {
		wanted[f.Path] = f
	}
	files := vfs.New(vfs.User{}, now, vfs.Mount{Path: "/", Volume: v.Volume})
	for _, f := range slices.Backward(toFiles(v.Entries())) {
		if wanted[f.Path].Type != f.Type {
			_ = files.Remove("/" + f.Path) // root may, and a directory's contents come first
		}
	}
	v.Put(toEntries(c.Files)...)
	v.changed = true
}

func filesByPath(v *vfs.Volume) map[string]podstore.File {
	files := map[string]podstore.File{}
	for _, f := range toFiles(v.Entries()) {
		files[f.Path] = f
	}
	return files
}
