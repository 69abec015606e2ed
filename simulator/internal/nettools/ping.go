package nettools

import (
	"errors"
	"fmt"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

// RawPing is the ping of the busybox image, which needs a raw socket.
func RawPing(p *kernel.Process) int {
	if !p.FS().User.Can(vfs.CapNetRaw) {
		return p.Errorf("permission denied (are you root?)")
	}
	return ping(p)
}

func ping(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], "c= i= w= W= q n 4")
	if len(o.Operands) != 1 {
		fmt.Fprintln(p.Stderr(), "Usage: ping [OPTIONS] HOST")
		return 1
	}
	host := o.Operands[0]
	count := o.Int("c", 0)
	end := network.After(p.Monotonic(), o.Seconds("w", 0))
	addr := mustResolve(p, host, host)
	p.Printf("PING %s (%s): 56 data bytes\n", host, addr)
	wait := interruptibleSleep(p, end)
	sent := 0
	received := 0
	for more := true; more; more = sent != count && wait(o.Seconds("i", time.Second)) {
		p.Step(1)
		if err := network.HostOf(p).Ping(addr); errors.Is(err, network.ErrUnreachable) {
			p.Errorf("sendto: %v", err)
			return explain(p, host, err)
		} else if err == nil {
			received++
			if !o.Has("q") {
				p.Printf("64 bytes from %s: seq=%d ttl=64 time=0.000 ms\n", addr, sent)
			}
		}
		sent++
	}
	status := 0
	if received == 0 {
		wait(o.Seconds("W", 10*time.Second))
		status = 1
	}
	p.Printf("\n--- %s ping statistics ---\n%d packets transmitted, %d packets received, %d%% packet loss\n",
		host, sent, received, 100*(sent-received)/sent)
	return status
}

// interruptibleSleep returns a function that sleeps, and returns false once SIGINT has arrived or end has passed.
func interruptibleSleep(p *kernel.Process, end kernel.Instant) func(time.Duration) bool {
	var signaled kernel.WaitQueue
	interrupted := false
	p.Handle(kernel.SIGINT, func() {
		interrupted = true
		signaled.Wake()
	})
	return func(d time.Duration) bool {
		err := p.Wait(&signaled, network.Earliest(end, p.Monotonic().Add(d)), func() bool { return interrupted })
		return err != nil && (end.IsZero() || p.Monotonic().Before(end))
	}
}
