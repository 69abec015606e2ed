// Package programs links the native programs into a binary. The server does not import it, so that programs that embed
// the server do not have to compile kubectl.
package programs

import (
	"errors"
	"fmt"
	"net/netip"
	"time"

	"kuberow/simulator/native"
	"kuberow/simulator/native/awk"
	"kuberow/simulator/native/confine"
	"kuberow/simulator/native/jq"
	"kuberow/simulator/native/kubectl"
)

// Register gives simulated nodes their native programs. Call it at the start of main or TestMain: in a process that
// was started to run one of them, it does not return.
func Register() {
	kubectl.RegisterEditor()
	native.Register(map[string]func(*native.Process) int{
		"kubectl": runKubectl, "awk": limited(runAwk), "jq": limited(jq.Run),
	})
}

func confineTo(p *native.Process, access confine.Access) {
	if err := confine.To(access); err != nil {
		p.NotSimulated("%s without confinement (%v)", p.Args[0], err)
	}
}

func runKubectl(p *native.Process) int {
	api, err := netip.ParseAddrPort(p.API.Address)
	if err != nil {
		p.NotSimulated("kubectl with the server %s", p.API.Address)
	}
	// This binary is also kubectl's editor.
	confineTo(p, confine.Access{Directories: []string{p.Scratch, p.Cache}, Port: api.Port(), Self: true})
	return kubectl.Run(p)
}

// The limits of one run of awk or jq. The memory includes what this binary allocates at its start.
const (
	filterMemory = 64 << 20
	filterTime   = 5 * time.Second
)

func limited(run func(*native.Process) int) func(*native.Process) int {
	return func(p *native.Process) int {
		confineTo(p, confine.Access{})
		p.LimitMemory(filterMemory)
		p.LimitTime(filterTime)
		return run(p)
	}
}

func runAwk(p *native.Process) int {
	system := awk.System{Env: p.Env, Stdin: p.Stdin, Stdout: p.Stdout, Stderr: p.Stderr, ReadFile: p.ReadFile}
	status, err := awk.Run(p.Args[1:], system)
	if unsupported, ok := errors.AsType[awk.UnsupportedError](err); ok {
		p.NotSimulated("%v", unsupported)
	}
	if err != nil {
		fmt.Fprintln(p.Stderr, "awk:", err)
		return 2
	}
	return status
}
