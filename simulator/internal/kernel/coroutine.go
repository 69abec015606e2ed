package kernel

import "iter"

// coroutine runs one program after another. Most programs never block, and take less time than it takes to create a
// coroutine and grow its stack.
type coroutine struct {
	resume func() (blocked, alive bool)
	yield  func(blocked bool) bool
	stop   func()
}

// takeCoroutine returns a coroutine that runs the current process's program when it is resumed.
func (k *Kernel) takeCoroutine() *coroutine {
	if spare := k.spare; spare != nil {
		k.spare = nil
		return spare
	}
	c := &coroutine{}
	c.resume, c.stop = iter.Pull(func(yield func(bool) bool) {
		c.yield = yield
		for more := true; more; more = yield(false) {
			k.current.execute()
		}
	})
	return c
}

// setSpare keeps an unused coroutine, or none, and ends the previous one.
func (k *Kernel) setSpare(c *coroutine) {
	if k.spare != nil {
		k.spare.stop()
	}
	k.spare = c
}
