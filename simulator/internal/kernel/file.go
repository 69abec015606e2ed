package kernel

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
	"strings"

	"kuberow/simulator/internal/vfs"
)

// MaxFiles is the number of file descriptors of a process.
const MaxFiles = 10

// callCost is the work of one read or write, in bytes, on top of its data.
const callCost = 4

// File is an open file, pipe or device that descriptors can share. Reads and writes are charged to the running process.
type File struct {
	Reader   io.Reader // nil if not readable
	Writer   io.Writer // nil if not writable
	Terminal *Terminal // nil if not a terminal
	Stored   *vfs.File // nil if not in a filesystem, such as a pipe or a device
	OnClose  func()    // called when the last reference is closed

	kernel     *Kernel
	references int
}

func (f *File) Read(b []byte) (int, error) {
	if f == nil || f.Reader == nil {
		return 0, vfs.ErrBadFile
	}
	n, err := f.Reader.Read(b)
	if p := f.kernel.current; p != nil {
		p.Work(n + callCost)
	}
	return n, err
}

func (f *File) Write(b []byte) (int, error) {
	if f == nil || f.Writer == nil {
		return 0, vfs.ErrBadFile
	}
	if p := f.kernel.current; p != nil {
		p.Work(len(b) + callCost)
	}
	return f.Writer.Write(b)
}

// Retain adds a reference, which Close removes.
func (f *File) Retain() *File {
	if f != nil {
		f.references++
	}
	return f
}

// Close removes a reference. It never fails.
func (f *File) Close() error {
	if f != nil {
		if f.references--; f.references == 0 && f.OnClose != nil {
			f.OnClose()
		}
	}
	return nil
}

// File returns the file of a descriptor, or nil if it is closed.
func (p *Process) File(fd int) *File { return p.files[fd] }

// SetFile points a descriptor at a file, with a reference of its own. nil closes the descriptor.
func (p *Process) SetFile(fd int, file *File) {
	if file != nil {
		file.kernel = p.Kernel()
	}
	old := p.files[fd]
	p.files[fd] = file.Retain()
	old.Close()
}

// Terminal returns the terminal of a descriptor, or nil.
func (p *Process) Terminal(fd int) *Terminal {
	if fd < 0 || fd >= MaxFiles || p.files[fd] == nil {
		return nil
	}
	return p.files[fd].Terminal
}

// Stdin returns descriptor 0.
func (p *Process) Stdin() *File { return p.files[0] }

// Stdout returns descriptor 1.
func (p *Process) Stdout() *File { return p.files[1] }

// Stderr returns descriptor 2.
func (p *Process) Stderr() *File { return p.files[2] }

// Printf writes to standard output and ignores errors.
func (p *Process) Printf(format string, args ...any) { fmt.Fprintf(p.Stdout(), format, args...) }

// Errorf writes "name: message" to standard error and returns 1.
func (p *Process) Errorf(format string, args ...any) int {
	fmt.Fprintf(p.Stderr(), "%s: %s\n", p.Name(), fmt.Sprintf(format, args...))
	return 1
}

func (p *Process) absolute(name string) string {
	if name == "" || path.IsAbs(name) {
		return name
	}
	return strings.TrimSuffix(p.Dir, "/") + "/" + name
}

// Path makes a file name absolute. Most of /proc and /sys is missing, and naming it is reported as not simulated.
func (p *Process) Path(name string) string {
	name = p.absolute(name)
	if p.Kernel().current != p {
		return name
	}
	p.payForLookups(0)
	if p.lacksSystemFile(name) {
		p.NotSimulated("the file %s", name)
	}
	return name
}

// payForLookups charges for the file system's work so far, and for extra bytes. Container.Start looks up a command
// before there is a process to delay.
func (p *Process) payForLookups(extra int) {
	if work := p.FS().TakeWork() + extra; work > 0 && p.Kernel().current == p {
		p.Work(work)
	}
}

// Open opens a file or device. The caller must close it.
func (p *Process) Open(name string, flag vfs.Flag) (*File, error) {
	file, err := p.FS().Open(p.Path(name), flag, 0o666&^p.Umask)
	if err != nil {
		return nil, err
	}
	if file.Stat().Mode()&fs.ModeDevice != 0 {
		defer file.Close()
		return p.openDevice(file.Path())
	}
	if statusPath.MatchString(file.Path()) { // grep would hide that fields are missing
		p.session.report("a simulated process's status has only its name, IDs and capabilities")
	}
	opened := p.NewFile(file, file, func() { file.Close() })
	opened.Stored = file
	return opened, nil
}

// NewFile returns a file with one reference. Each argument may be nil.
func (p *Process) NewFile(r io.Reader, w io.Writer, onClose func()) *File {
	return &File{Reader: r, Writer: w, OnClose: onClose, kernel: p.Kernel(), references: 1}
}

// ReadFile returns a file's content and charges it to the process.
func (p *Process) ReadFile(name string) ([]byte, error) {
	file, err := p.Open(name, vfs.Read)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	return p.ReadAll(file)
}

// Pipe returns the ends of a new pipe. Writing after the reading end is closed raises SIGPIPE.
func (p *Process) Pipe() (r, w *File) {
	pipe := p.Kernel().NewPipe()
	pipe.capacity = 4096 // pipes are not charged, so they are small
	return p.NewFile(pipe, nil, pipe.CloseRead), p.NewFile(nil, signalingWriter{pipe}, pipe.CloseWrite)
}

type signalingWriter struct{ pipe *Pipe }

func (w signalingWriter) Write(b []byte) (int, error) {
	n, err := w.pipe.Write(b)
	if p := w.pipe.kernel.current; p != nil && errors.Is(err, ErrBrokenPipe) {
		p.Signal(SIGPIPE)
		p.unwindIfKilled()
	}
	return n, err
}
