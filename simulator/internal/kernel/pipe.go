package kernel

import (
	"context"
	"errors"
	"io"
)

const pipeCapacity = 64 << 10

// Pipe is a bounded buffer. Either end may be a process or an outside goroutine, so a slow client blocks only the
// process that writes to it.
type Pipe struct {
	// Deadline, unless zero, is when Read and Write fail with ErrTimeout.
	Deadline Instant

	kernel                  *Kernel
	data                    []byte
	capacity                int
	readClosed, writeClosed bool
	changed                 WaitQueue
}

// NewPipe returns an empty pipe. It may also be called outside the kernel.
func (k *Kernel) NewPipe() *Pipe { return &Pipe{kernel: k, capacity: pipeCapacity} }

// Len returns the number of unread bytes.
func (p *Pipe) Len() int { return len(p.data) }

// Changed returns the queue that is woken by each read, write and close.
func (p *Pipe) Changed() *WaitQueue { return &p.changed }

func (p *Pipe) closed() bool   { return p.readClosed || p.writeClosed }
func (p *Pipe) readable() bool { return len(p.data) > 0 || p.closed() }
func (p *Pipe) writable() bool { return len(p.data) < p.capacity || p.closed() }

func (p *Pipe) wait(ready func() bool) error {
	if ready() {
		return nil
	}
	if p.kernel.current == nil {
		return ErrWouldBlock
	}
	return p.kernel.current.Wait(&p.changed, p.Deadline, ready)
}

// Read blocks the running process until there is data or the pipe is closed.
func (p *Pipe) Read(b []byte) (int, error) {
	if err := p.wait(p.readable); err != nil {
		return 0, err
	}
	if len(p.data) == 0 {
		return 0, io.EOF
	}
	n := copy(b, p.data)
	if p.data = p.data[n:]; len(p.data) == 0 {
		p.data = nil
	}
	p.changed.Wake()
	return n, nil
}

// Write blocks the running process until all of b is in the pipe.
func (p *Pipe) Write(b []byte) (n int, err error) {
	for n < len(b) {
		if err := p.wait(p.writable); err != nil {
			return n, err
		}
		if p.closed() {
			return n, ErrBrokenPipe
		}
		n += p.Offer(b[n:])
	}
	return n, nil
}

// Offer writes as much of b as fits, without blocking, and returns the count.
func (p *Pipe) Offer(b []byte) int {
	if p.closed() {
		return 0
	}
	n := max(0, min(len(b), p.capacity-len(p.data)))
	p.force(b[:n])
	return n
}

// force writes a short message even if the pipe is full.
func (p *Pipe) force(b []byte) {
	if !p.closed() && len(p.data) < 2*p.capacity {
		p.data = append(p.data, b...)
		p.changed.Wake()
	}
}

// CloseWrite makes reads return io.EOF after the remaining data.
func (p *Pipe) CloseWrite() {
	p.writeClosed = true
	p.changed.Wake()
}

// CloseRead discards the data and makes writes fail with ErrBrokenPipe.
func (p *Pipe) CloseRead() {
	p.readClosed = true
	p.data = nil
	p.changed.Wake()
}

// Outside returns the pipe as an outside goroutine uses it. Its calls block until ctx is done.
func (p *Pipe) Outside(ctx context.Context) io.ReadWriter { return outsidePipe{ctx, p, p.Write} }

type outsidePipe struct {
	ctx   context.Context
	pipe  *Pipe
	write func([]byte) (int, error)
}

func (o outsidePipe) retry(try func() error) (err error) {
	if canceled := o.pipe.kernel.Await(o.ctx, &o.pipe.changed, func() bool {
		err = try()
		return !errors.Is(err, ErrWouldBlock)
	}); canceled != nil {
		return canceled
	}
	return err
}

func (o outsidePipe) Read(b []byte) (n int, err error) {
	err = o.retry(func() (err error) {
		n, err = o.pipe.Read(b)
		return err
	})
	return n, err
}

func (o outsidePipe) Write(b []byte) (n int, err error) {
	err = o.retry(func() error {
		written, err := o.write(b[n:])
		n += written
		return err
	})
	return n, err
}
