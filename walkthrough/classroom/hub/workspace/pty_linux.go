package workspace

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"time"

	"golang.org/x/sys/unix"
)

// pty is a pseudo-terminal with its recent output. It outlives the programs that run in it.
type pty struct {
	master, slave *os.File
	output        *output
}

func openPTY() (*pty, error) {
	fd, err := unix.Open("/dev/ptmx", unix.O_RDWR|unix.O_NOCTTY|unix.O_CLOEXEC|unix.O_NONBLOCK, 0)
	var number int
	if err == nil {
		err = unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0)
	}
	if err == nil {
		number, err = unix.IoctlGetInt(fd, unix.TIOCGPTN)
	}
	if err != nil {
		return nil, fmt.Errorf("open a terminal: %w", err)
	}
	p := &pty{master: os.NewFile(uintptr(fd), "terminal"), output: newOutput()}
	if p.slave, err = os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0); err != nil {
		return nil, err
	}
	go func() { _, _ = io.Copy(p.output, Throttle(p.master, MaxTerminalRate)) }()
	return p, p.resize(Size{80, 24})
}

func (p *pty) addRoutes(mux *http.ServeMux) {
	mux.Handle("GET /terminal", p.output)
	mux.Handle("POST /size", withJSON(p.resize))
	mux.Handle("POST /input", handle(func(_ http.ResponseWriter, r *http.Request) error { return p.input(r.Body) }))
}

func (p *pty) resize(size Size) error {
	return unix.IoctlSetWinsize(int(p.slave.Fd()), unix.TIOCSWINSZ, &unix.Winsize{Col: size.Cols, Row: size.Rows})
}

// input drops what no program reads in time.
func (p *pty) input(keys io.Reader) error {
	_ = p.master.SetWriteDeadline(time.Now().Add(2 * time.Second))
	_, err := io.Copy(p.master, keys)
	return err
}

func (p *pty) printf(format string, args ...any) { _, _ = fmt.Fprintf(p.output, format, args...) }
