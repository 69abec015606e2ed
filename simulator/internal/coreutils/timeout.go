package coreutils

import (
	"kuberow/simulator/internal/kernel"
)

func timeout(c *command) {
	if c.isGNU() {
		gnuTimeout(c)
	} else {
		busyboxTimeout(c)
	}
}

// busyboxTimeout becomes the command and leaves a watcher behind. The status after a timeout is the signal's.
func busyboxTimeout(c *command) {
	c.need(2)
	signal := c.signal(c.String("s", "TERM"))
	limit := c.duration(c.shift())
	watcher := c.Fork(func(watcher *kernel.Process) int {
		watcher.Sleep(limit)
		c.Signal(signal)
		return 0
	})
	c.OnExit(func() { watcher.Exit(0) })
	c.status = c.Exec(c.args)
}

// gnuTimeout runs the command as its child, and passes signals on to it. A limit of 0 means none.
func gnuTimeout(c *command) {
	c.failure = 125
	c.need(2)
	signal := c.signal(c.String("s", "TERM"))
	var deadline kernel.Instant
	if limit := c.duration(c.shift()); limit > 0 && limit != kernel.Forever {
		deadline = c.Monotonic().Add(limit)
	}
	child := c.Fork(func(child *kernel.Process) int { return child.Exec(c.args) })
	for _, passed := range []kernel.Signal{kernel.SIGHUP, kernel.SIGINT, kernel.SIGQUIT, kernel.SIGTERM} {
		c.Handle(passed, func() { signalTree(child, passed) })
	}
	err := c.Wait(child.Exited(), deadline, func() bool {
		_, done := child.Result()
		return done
	})
	if err == nil {
		c.status = c.Join(child)
		return
	}
	signalTree(child, signal)
	c.Join(child)
	c.status = choose(signal == kernel.SIGKILL, signal.Status(), 124)
}

// signalTree signals a process and its descendants. GNU's timeout makes a process group for that, but here a new group
// would let a typed line continue after something that is not simulated.
func signalTree(root *kernel.Process, signal kernel.Signal) {
	var children []*kernel.Process
	for _, p := range root.Container.Processes() {
		if p.PPID == root.PID {
			children = append(children, p)
		}
	}
	root.Signal(signal)
	for _, child := range children {
		signalTree(child, signal)
	}
}
