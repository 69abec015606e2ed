package simulated

import "kuberow/api/simulate"

// Pod annotations that control the simulation.
//
// Deprecated: Use the constants of the same names in package kuberow/api/simulate.
const (
	StartDelay      = simulate.StartDelay
	ReadyDelay      = simulate.ReadyDelay
	ExitAfter       = simulate.ExitAfter
	ExitCode        = simulate.ExitCode
	ExitReason      = simulate.ExitReason
	ExitTimes       = simulate.ExitTimes
	ProbeFailsAfter = simulate.ProbeFailsAfter
)
