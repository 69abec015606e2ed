package nettools

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"net/url"
	"path"
	"strings"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

const (
	// BusyBox accepts and ignores the options in the last line.
	wgetOptions = `q|quiet O|output-document= T|timeout= S|server-response U|user-agent= P|directory-prefix=
		spider header= post-data= post-file= no-check-certificate
		t|tries= nv|no-verbose no-cache`
	wgetTimeout   = 900 * time.Second
	wgetRedirects = 16
)

type wgetCommand struct {
	*kernel.Process
	options *options.Options
	timeout time.Duration
	post    []byte
	conn    *network.Conn
	saved   bool // later URLs are appended to the file that -O names
}

func wget(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], wgetOptions)
	w := &wgetCommand{Process: p, options: o, timeout: o.Seconds("T", wgetTimeout)}
	defer w.disconnect()
	if len(o.Operands) == 0 {
		fmt.Fprintln(p.Stderr(), "Usage: wget [-qS] [--spider] [-O FILE] [--header STR] [-T SEC] URL...")
		return 1
	}
	if o.Has("post-data") {
		w.post = []byte(o.String("post-data", ""))
	} else if name := o.String("post-file", ""); name != "" {
		data, err := p.ReadFile(name)
		if err != nil {
			return p.Errorf("can't open '%s': %v", name, err)
		}
		w.post = append([]byte{}, data...)
	}
	for _, raw := range o.Operands {
		target, err := parseURL(raw)
		if err != nil {
			return p.Errorf("bad address '%s'", raw)
		}
		if err := w.download(target); errors.Is(err, kernel.ErrTimeout) {
			return p.Errorf("download timed out")
		} else if err != nil {
			p.Errorf("%v", err)
			return explain(p, target.Hostname(), err)
		}
	}
	return 0
}

func (w *wgetCommand) notef(format string, args ...any) {
	if !w.options.Has("q") {
		fmt.Fprintf(w.Stderr(), format+"\n", args...)
	}
}

func (w *wgetCommand) disconnect() {
	if w.conn != nil {
		w.conn.Close()
	}
}

func (w *wgetCommand) download(target *url.URL) error {
	name := path.Join(w.options.String("P", ""), cmp.Or(remoteName(target), "index.html"))
	for range wgetRedirects {
		if err := w.connect(target); err != nil {
			return err
		}
		reply, err := w.request(target)
		if err != nil {
			return err
		}
		switch target = reply.Redirect(); {
		case target != nil:
		case reply.StatusCode/100 != 2:
			return fmt.Errorf("server returned error: %s %s", reply.Proto, reply.Status)
		case w.options.Has("spider"):
			w.notef("remote file exists")
			return nil
		default:
			return w.save(w.options.String("O", name), reply.Body)
		}
	}
	return errors.New("too many redirections")
}

func (w *wgetCommand) connect(target *url.URL) error {
	w.disconnect()
	requireHTTP(w.Process, target)
	port, err := network.Port(target)
	if err != nil {
		return err
	}
	to := netip.AddrPortFrom(mustResolve(w.Process, target.Hostname(), target.Host), port)
	w.notef("Connecting to %s (%s)", target.Host, to)
	if w.conn, err = network.Dial(w.Process, to, network.After(w.Monotonic(), w.timeout)); err != nil {
		return fmt.Errorf("can't connect to remote host (%s): %w", to.Addr(), err)
	}
	w.conn.Timeout = w.timeout
	if target.Scheme == "https" {
		if !w.options.Has("no-check-certificate") {
			w.Errorf("note: TLS certificate validation not implemented")
		}
		if w.conn.StartTLS(target.Hostname()) == network.NoCertificate {
			return errors.New("error getting response: Connection reset by peer")
		}
	}
	return nil
}

func (w *wgetCommand) request(target *url.URL) (network.Reply, error) {
	call := network.Call{Method: http.MethodGet, URL: target, Body: w.post}
	call.Header = append(baseHeaders(target, w.options.String("U", "Wget")), "Connection: close")
	if w.post != nil {
		call.Method = http.MethodPost
		call.Header = append(call.Header, formContentType)
	}
	call.Header = overrideHeaders(call.Header, w.options.All("header"))
	reply, err := w.conn.RoundTrip(call)
	if w.options.Has("S") {
		printHead(w.Process, "  ", reply.Head)
	}
	switch {
	case errors.Is(err, io.EOF):
		err = errors.New("error getting response")
	case errors.Is(err, network.ErrNotHTTP):
		line, _, _ := strings.Cut(reply.Head, "\n")
		err = fmt.Errorf("server returned error: %s", strings.TrimSpace(line))
	}
	return reply, err
}

func (w *wgetCommand) save(name string, body io.Reader) error {
	out := w.Stdout()
	before := "writing to stdout"
	after := "written to stdout"
	if name != "-" {
		flag := vfs.Overwrite
		if !w.options.Has("O") {
			flag |= vfs.Exclusive
		} else if w.saved {
			flag = vfs.Extend
		}
		file, err := w.Open(name, flag)
		if err != nil {
			return fmt.Errorf("can't open '%s': %w", name, err)
		}
		defer file.Close()
		out = file
		before = "saving to '" + name + "'"
		after = "'" + name + "' saved"
		w.saved = true
	}
	w.notef("%s", before)
	size, err := kernel.Copy(out, body)
	if errors.Is(err, io.ErrUnexpectedEOF) {
		return errors.New("connection closed prematurely")
	} else if err != nil {
		return fmt.Errorf("write error: %w", err)
	}
	w.notef("%-20.20s 100%% |%s| %5d  0:00:00 ETA\n%s", path.Base(name), strings.Repeat("*", 32), size, after)
	return nil
}
