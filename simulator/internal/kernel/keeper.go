package kernel

import "slices"

// A Keeper stores what a container's servers hold in memory, because processes do not outlive the kernel.
// Its methods must not block.
type Keeper interface {
	// Keep registers a server's snapshot function, and returns its last snapshot from an earlier kernel, or nil.
	Keep(name string, snapshot func() []byte) []byte
	// Changed reports that a snapshot would now differ.
	Changed()
	// Forget reports that a server has exited.
	Forget(name string)
	// Pauses reports whether the end of the kernel is only a pause, which a kept server must not notice.
	Pauses() bool
}

// KeepMemory registers a server with the container's Keeper until it exits, and returns the snapshot to continue from.
// A server that an exec has started is not kept, because nothing starts it again.
//
// Kept or not, the server gets SIGTERM when the kernel closes. Only its handler runs then.
func (p *Process) KeepMemory(name string, snapshot func() []byte) []byte {
	c := p.Container
	k := c.kernel
	k.servers = append(k.servers, p)
	p.OnExit(func() {
		k.servers = slices.DeleteFunc(k.servers, func(other *Process) bool { return other == p })
		if p.isKept() && !k.closed {
			c.Keeper.Forget(name)
		}
	})
	if !p.isKept() {
		return nil
	}
	return c.Keeper.Keep(name, snapshot)
}

func (p *Process) isKept() bool { return p.Container.Keeper != nil && p.SameCommand(p.Container.main) }

// terminateServers lets the servers that hold data in memory write it to their files.
func (k *Kernel) terminateServers() {
	for _, p := range k.servers {
		if !p.isKept() || !p.Container.Keeper.Pauses() {
			p.Signal(SIGTERM)
		}
	}
}

// MemoryChanged has the snapshots of KeepMemory stored again.
func (p *Process) MemoryChanged() {
	if keeper := p.Container.Keeper; keeper != nil {
		keeper.Changed()
	}
}
