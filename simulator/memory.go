package simulator

import "strings"

// memoryPrefix starts the keys in the ScratchFile that hold a server's memory, as in memory/NAME/CONTAINER-ID.
const memoryPrefix = "memory/"

// memoryKeeper is a container's kernel.Keeper.
// The memory is kept apart from the container's files, so that a crash still loses it.
type memoryKeeper struct {
	container *container
	snapshots map[string]func() []byte // by key in the ScratchFile
	isLost    bool                     // a server has resumed without its memory
}

func (k *memoryKeeper) key(name string) string { return memoryPrefix + name + "/" + k.container.ID }

// scratchOwner returns the container ID or emptyDir handle in a key of the ScratchFile.
func scratchOwner(key string) string {
	if rest, isMemory := strings.CutPrefix(key, memoryPrefix); isMemory {
		_, key, _ = strings.Cut(rest, "/")
	}
	return key
}

func (k *memoryKeeper) Keep(name string, snapshot func() []byte) []byte {
	r := k.container.pod.runtime
	key := k.key(name)
	if k.snapshots == nil {
		k.snapshots = map[string]func() []byte{}
	}
	k.snapshots[key] = snapshot
	k.Changed()
	stored, found := r.storage.scratch[key]
	delete(r.storage.scratch, key)
	if !found && r.reports.resuming {
		k.isLost = true
	}
	return stored.Memory
}

func (k *memoryKeeper) Changed() {
	if r := k.container.pod.runtime; r.config.ScratchFile != "" {
		r.scratchChanged()
	}
}

func (k *memoryKeeper) Forget(name string) {
	delete(k.snapshots, k.key(name))
	k.Changed()
}

// collectMemory adds the memory of the pod's servers to the content of the ScratchFile.
func (p *pod) collectMemory(all map[string]scratchChanges) {
	for c := range p.running {
		if len(c.keeper.snapshots) == 0 || p.confidential() {
			continue
		}
		for key, snapshot := range c.keeper.snapshots {
			all[key] = scratchChanges{Memory: snapshot()}
		}
	}
}
