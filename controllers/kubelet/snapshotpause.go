package kubelet

import "errors"

// pauseWatcher is a Runtime whose containers are paused while a snapshot copies their volumes.
type pauseWatcher interface {
	// WatchPauses returns a function that reports whether that has happened since this call.
	WatchPauses() func() bool
}

// unlessPaused makes a probe's failure unknown if a pause may have caused it, so that a snapshot restarts nothing.
func (k blocking) unlessPaused(probe func() probeResult) probeResult {
	runtime, ok := k.Runtime.(pauseWatcher)
	if !ok {
		return probe()
	}
	wasPaused := runtime.WatchPauses()
	result := probe()
	if !result.ok && wasPaused() {
		return probeResult{err: errors.New("containers were paused for a snapshot")}
	}
	return result
}
