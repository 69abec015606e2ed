package simulator

import (
	"strings"

	"kuberow/simulator/podstore"
)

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
		for key := range k.snapshots {
			r.scratchChanged(key)
		}
	}
}

func (k *memoryKeeper) Forget(name string) {
	k.Changed()
	delete(k.snapshots, k.key(name))
}

// Pauses is true in an exercise that stores the memory. Leaving it must change no result, so a crash after the resume
// must still lose what the server had not saved.
func (k *memoryKeeper) Pauses() bool {
	p := k.container.pod
	config := &p.runtime.config
	return config.RepeatScripts && config.ScratchFile != "" && !p.confidential()
}

// collectMemory adds the memory of the pod's servers to what belongs in the ScratchFile.
func (p *pod) collectMemory(wanted map[string]func() podstore.Changes) {
	for c := range p.running {
		for key, snapshot := range c.keeper.snapshots {
			wanted[key] = func() podstore.Changes { return podstore.Changes{Memory: snapshot()} }
		}
	}
}
