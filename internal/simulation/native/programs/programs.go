// Package programs links the native programs into a binary. The server does not import it, so that programs that embed
// the server do not have to compile kubectl.
package programs

import (
	"kuberow/internal/simulation/native"
	"kuberow/internal/simulation/native/kubectl"
)

// Register gives simulated nodes their native programs. Call it at the start of main or TestMain: in a process that
// was started to run one of them, it does not return.
func Register() {
	kubectl.RegisterEditor()
	native.Register(map[string]func(*native.Process) int{"kubectl": kubectl.Run})
}
