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

// Refusal is the error of Exec with [Config.Inert]. Recordings contain its text.
type Refusal struct{ What, Instead string }

func (e *Refusal) Error() string {
	return e.What + ": this pod is simulated, no process runs in it; " + e.Instead +
		"start kuberow with --container-runtime docker for real containers"
}
