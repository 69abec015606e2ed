package optest

// On the host, a fixed port keeps an operator's runs apart, and its test may rely on that to share a file. In pods, the
// runs overlap. If kuberow chose pods only to save time, that choice must not cause a finding.

func (t *test) overlapsOnlyInPods() bool {
	forSpeed := t.placement == inPod && t.isAutomatic() && t.deployment == nil && !t.needs.account
	return forSpeed && t.Parallel > 1 && !t.serial.Load()
}

// mayOverlap reports whether a run that starts now may share the machine with others.
func (t *test) mayOverlap() bool {
	return t.Parallel > 1 && !t.serial.Load() && t.confirmingAlone.Load() == 0
}
