package nettools

import (
	"fmt"
	"slices"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
)

// netstat lists the pod's listening sockets.
func netstat(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], "l t u n p")
	if !o.Has("l") {
		return p.NotSimulated("netstat without -l")
	}
	row := func(start, local, foreign, state, program string) {
		if !o.Has("p") {
			program = ""
		}
		p.Printf("%s %-23s %-23s %-11s %s\n", start, local, foreign, state, program)
	}
	p.Printf("Active Internet connections (only servers)\n")
	row("Proto Recv-Q Send-Q", "Local Address", "Foreign Address", "State", "PID/Program name")
	if o.Has("u") && !o.Has("t") {
		return 0
	}
	for _, l := range network.HostOf(p).Listeners() {
		local := l.Addr.String()
		program := "-"
		if l.Addr.Port() == 0 {
			local = "0.0.0.0:*"
		}
		if owner := l.Owner(); slices.Contains(p.Container.Processes(), owner) {
			program = fmt.Sprintf("%d/%s", owner.PID, owner.Name())
		}
		row("tcp        0      0", local, "0.0.0.0:*", "LISTEN", program)
	}
	return 0
}
