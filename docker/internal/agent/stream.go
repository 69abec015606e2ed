package agent

import (
	"encoding/binary"
	"errors"
	"io"
	"math"
	"net"
	"os"
	"syscall"

	"github.com/libp2p/go-yamux/v5"
)

// stream makes a yamux stream behave like a TCP connection.
type stream struct {
	*yamux.Stream
	addresses Inbound
}

func (s *stream) LocalAddr() net.Addr  { return net.TCPAddrFromAddrPort(s.addresses.To) }
func (s *stream) RemoteAddr() net.Addr { return net.TCPAddrFromAddrPort(s.addresses.From) }

func (s *stream) Read(p []byte) (int, error) {
	n, err := s.Stream.Read(p)
	if errors.Is(err, yamux.ErrTimeout) {
		err = os.ErrDeadlineExceeded
	} else if errors.Is(err, yamux.ErrStreamReset) {
		err = syscall.ECONNRESET
	}
	return n, err
}

// Close lets the peer read what was written, and makes its writes fail. After yamux's own Close they would block.
func (s *stream) Close() error {
	_ = s.CloseWrite() // fails if the stream was reset
	return s.Reset()
}

func (s *stream) carrying(network string) net.Conn {
	if network == "udp" {
		return datagrams{s}
	}
	return s
}

// datagrams preserves message boundaries on a stream by prefixing each message with its length.
type datagrams struct{ net.Conn }

func (d datagrams) Write(p []byte) (int, error) {
	if len(p) > math.MaxUint16 {
		return 0, syscall.EMSGSIZE
	}
	if _, err := d.Conn.Write(append(binary.BigEndian.AppendUint16(nil, uint16(len(p))), p...)); err != nil {
		return 0, err
	}
	return len(p), nil
}

func (d datagrams) Read(p []byte) (int, error) {
	var size uint16
	if err := binary.Read(d.Conn, binary.BigEndian, &size); err != nil {
		return 0, err
	}
	message := make([]byte, size)
	if _, err := io.ReadFull(d.Conn, message); err != nil {
		return 0, err
	}
	return copy(p, message), nil
}

// Join copies between two connections until both directions finish, then closes them. It passes on half-closes
// and resets.
func Join(a, b net.Conn) {
	defer a.Close()
	defer b.Close()
	done := make(chan struct{})
	go func() {
		defer close(done)
		pass(a, b)
	}()
	pass(b, a)
	<-done
}

func pass(to, from net.Conn) {
	half, isStream := to.(interface{ CloseWrite() error })
	size := math.MaxUint16
	if isStream {
		size = 16 << 10
	}
	buffer := make([]byte, size)
	for {
		n, err := from.Read(buffer)
		if n > 0 {
			if _, err := to.Write(buffer[:n]); err != nil {
				if isStream {
					return // the other direction may still have a response to deliver
				}
				continue // a lost datagram
			}
		}
		if isStream && errors.Is(err, io.EOF) {
			_ = half.CloseWrite()
			return
		}
		if err != nil {
			Abort(to)
			return
		}
	}
}

// Abort closes a connection so that the peer sees a reset.
func Abort(c net.Conn) {
	switch c := c.(type) {
	case *net.TCPConn:
		_ = c.SetLinger(0)
	case *stream:
		_ = c.Reset()
	}
	_ = c.Close()
}
