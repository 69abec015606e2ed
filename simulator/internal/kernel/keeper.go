package kernel

// A Keeper stores what a container's servers hold in memory, because processes do not outlive the kernel.
// Its methods must not block.
type Keeper interface {
	// Keep registers a server's snapshot function, and returns its last snapshot from an earlier kernel, or nil.
	Keep(name string, snapshot func() []byte) []byte
	// Changed reports that a snapshot would now differ.
	Changed()
	// Forget reports that a server has exited.
	Forget(name string)
}

// KeepMemory registers a server with the container's Keeper until it exits, and returns the snapshot to continue from.
// A server that an exec has started is not kept, because nothing starts it again.
func (p *Process) KeepMemory(name string, snapshot func() []byte) []byte {
	c := p.Container
	if c.Keeper == nil || p.session != c.main.session {
		return nil
	}
	p.OnExit(func() {
		if !c.kernel.closed {
			c.Keeper.Forget(name)
		}
	})
	return c.Keeper.Keep(name, snapshot)
}

// MemoryChanged has the snapshots of KeepMemory stored again.
func (p *Process) MemoryChanged() {
	if keeper := p.Container.Keeper; keeper != nil {
		keeper.Changed()
	}
}
