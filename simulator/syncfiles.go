package simulator

import (
	"context"
	"errors"

	"kuberow/simulator/internal/kernel"
)

// syncFiles saves all volumes and scratch files for the program sync.
//
// It does not wait during a clock jump, where each save would cost the script seconds of its run. Nor does it in a
// script that is being resumed, which gets its files back when it first waits.
func (r *Runtime) syncFiles(p *kernel.Process) error {
	if r.config.Store == nil || r.reports.resuming || !r.reports.jumpEnd.IsZero() {
		return nil
	}
	p.Work(r.unsavedBytes()) // so that a loop cannot flood the Raft log
	outside := (*kernel.Process).Outside
	if r.config.Turn != nil {
		outside = r.queueCall
	}
	for {
		var unsaved error
		err := outside(p, kernel.Instant{}, func(context.Context) { unsaved = r.save(r.ctx) })
		if err == nil {
			return unsaved
		}
		if !errors.Is(err, kernel.ErrInterrupted) {
			return err
		}
	}
}

// unsavedBytes returns the most that the next save writes to the database for volumes.
func (r *Runtime) unsavedBytes() (n int) {
	for handle := range r.storage.dirty {
		if v := r.storage.volumes[handle]; v != nil {
			n += int(v.Size())
		}
	}
	return n
}
