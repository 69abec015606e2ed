package simulated

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"kuberow/api/simulate"
	"kuberow/controllers/kubelet"
)

// What would need a process. Logs and attach give what a known program writes; else logs say that there is no process, and all else refuses.

// Refusal is the answer to what a simulated pod cannot do. Instead is what could be done beside starting real containers.
type Refusal struct{ What, Instead string }

func (e *Refusal) Error() string {
	return e.What + ": this pod is simulated, no process runs in it; " + e.Instead + "start kuberow with --container-runtime docker for real containers"
}

// Exec refuses.
func (r *Runtime) Exec(context.Context, string, []string, kubelet.Streams) error {
	return &Refusal{What: "cannot exec"}
}

// Attach gives what a known program writes from now on, until it ends. It refuses with all others.
func (r *Runtime) Attach(ctx context.Context, id string, s kubelet.Streams) error {
	r.mu.Lock()
	_, c := r.find(id)
	r.mu.Unlock()
	if c == nil || c.program == nil {
		return &Refusal{What: "cannot attach"}
	}
	out := cmp.Or[io.Writer](s.Stdout, io.Discard)
	if s.TTY {
		out = terminal{out}
	}
	return r.Logs(ctx, id, kubelet.LogOptions{Follow: true, Since: r.clock.Now()}, out, out)
}

// terminal ends lines as a terminal does.
type terminal struct{ io.Writer }

func (t terminal) Write(b []byte) (int, error) {
	_, err := t.Writer.Write(bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n")))
	return len(b), err
}

// Dial connects to a program that plays the pod's: one that listens on this machine, after the pod's address was given to it
// (ip address add 10.112.0.5 dev lo). Without that the address is nobody's, and a connection to it would leave the machine: so it is bound first.
func (r *Runtime) Dial(ctx context.Context, uid types.UID, network string, port int32) (io.ReadWriteCloser, error) {
	r.mu.Lock()
	var ip netip.Addr
	if p := r.pods[uid]; p != nil {
		ip = p.ip
	}
	r.mu.Unlock()
	refusal := &Refusal{What: fmt.Sprintf("cannot connect to port %d", port)}
	if !ip.IsValid() || network != "tcp" {
		return nil, refusal
	}
	conn, err := (&net.Dialer{LocalAddr: net.TCPAddrFromAddrPort(netip.AddrPortFrom(ip, 0))}).DialContext(ctx, network, netip.AddrPortFrom(ip, uint16(port)).String())
	if err != nil {
		refusal.Instead = fmt.Sprintf("run its program on this machine at %s, or ", ip)
		return nil, refusal
	}
	return conn, nil
}

// line of a log.
type line struct {
	at   time.Time
	text string
}

// Logs writes what a simulated container has to say: that it started, and how it ended.
func (r *Runtime) Logs(ctx context.Context, id string, o kubelet.LogOptions, stdout, _ io.Writer) error {
	lines, end, found := r.lines(id)
	if !found {
		return fmt.Errorf("no logs for container %s", id)
	}
	w := logWriter{o: o, out: stdout}
	if err := w.write(tail(lines, o.TailLines)); err != nil || !o.Follow {
		return err
	}
	for sent := len(lines); !end; {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(followPoll):
		}
		if lines, end, found = r.lines(id); !found {
			return nil
		}
		if err := w.write(lines[sent:]); err != nil {
			return err
		}
		sent = len(lines)
	}
	return nil
}

// followPoll is how often a followed log is looked at.
const followPoll = 200 * time.Millisecond

// lines are the log of a container, and whether it has ended.
func (r *Runtime) lines(id string) (lines []line, end, found bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	p, c := r.find(id)
	if c == nil {
		return nil, true, false
	}
	ended := c.State == kubelet.StateExited
	if text, ok := script(p.spec, c.Name, simulate.Log); ok {
		for text := range strings.Lines(text) {
			lines = append(lines, line{c.Started, strings.TrimSuffix(text, "\n")})
		}
		return lines, ended, true
	}
	if c.program != nil {
		until := r.clock.Now()
		if ended {
			until = c.Finished
		}
		for _, l := range c.program.output {
			if !l.at.After(until) {
				lines = append(lines, l)
			}
		}
		return lines, ended, true
	}
	lines = append(lines, line{c.Started, fmt.Sprintf("simulated: container %s of pod %s/%s, image %s: nothing runs, this line is all there is",
		c.Name, p.spec.Namespace, p.spec.Name, c.Image)})
	if ended {
		lines = append(lines, line{c.Finished, fmt.Sprintf("simulated: ended with status %d (%s)", c.ExitCode, c.Reason)})
	}
	return lines, ended, true
}

func tail(lines []line, n *int64) []line {
	if n != nil && *n >= 0 && int(*n) < len(lines) {
		return lines[len(lines)-int(*n):]
	}
	return lines
}

// logWriter writes lines as the options say.
type logWriter struct {
	o       kubelet.LogOptions
	out     io.Writer
	written int64
}

func (w *logWriter) write(lines []line) error {
	for _, l := range lines {
		if !w.o.Since.IsZero() && l.at.Before(w.o.Since) {
			continue
		}
		text := l.text + "\n"
		if w.o.Timestamps {
			text = l.at.UTC().Format("2006-01-02T15:04:05.000000000Z07:00") + " " + text
		}
		if limit := w.o.LimitBytes; limit != nil {
			left := *limit - w.written
			if left <= 0 {
				return nil
			}
			text = text[:min(int64(len(text)), left)]
		}
		n, err := io.WriteString(w.out, text)
		w.written += int64(n)
		if err != nil {
			return err
		}
	}
	return nil
}
