package wire

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"io"
	"net/http"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// parts reads a stream along: next takes one part off the beginning of what has come, and says how long it was, 0 when it is not whole yet.
// A part is told in the Write that completes it, so before the client has it.
type parts struct {
	come []byte
	next func([]byte) int
}

// Write implements io.Writer.
func (p *parts) Write(b []byte) (int, error) {
	if p.next == nil {
		return len(b), nil
	}
	p.come = append(p.come, b...)
	for len(p.come) > 0 {
		n := p.next(p.come)
		if n == 0 {
			break
		}
		p.come = p.come[n:]
	}
	if len(p.come) > longest { // from here on it is counted, not read
		p.come, p.next = nil, nil
	}
	return len(b), nil
}

// events reads the events of a watch, in JSON or protobuf.
func (t *tap) events() *parts {
	return &parts{next: func(b []byte) int {
		event, n := jsonEvent(b)
		if mediaType(t.exchange.Answer.Header) == protobufType {
			event, n = protobufEvent(b)
		}
		if n > 0 {
			event.Size, event.At = int64(n), time.Now()
			t.witness.Event(t.exchange, event)
		}
		return n
	}}
}

// jsonEvent reads an event, which ends with its line.
func jsonEvent(b []byte) (event Event, n int) {
	b = b[:bytes.LastIndexByte(b, '\n')+1] // or the beginning of a long one would be read again and again
	d := json.NewDecoder(bytes.NewReader(b))
	d.UseNumber()
	if d.Decode(&event) != nil {
		return event, 0
	}
	n = int(d.InputOffset())
	return event, n + len(b[n:]) - len(bytes.TrimLeft(b[n:], "\r\n"))
}

// protobufEvent reads a frame: four bytes of length, and a WatchEvent, whose object has an envelope of its own.
func protobufEvent(b []byte) (event Event, n int) {
	if len(b) < 4 {
		return event, 0
	}
	if n = 4 + int(binary.BigEndian.Uint32(b)); len(b) < n {
		return event, 0
	}
	var sent metav1.WatchEvent
	if sent.Unmarshal(b[4:n]) == nil {
		event.Type, event.Object = sent.Type, Decode(protobufType, sent.Object.Raw)
	}
	return event, n
}

// upgraded is a connection that speaks another protocol from now on, in both directions.
type upgraded struct {
	io.ReadWriteCloser
	down, up io.Writer // read along
}

// Read implements io.Reader: what the server says.
func (u *upgraded) Read(p []byte) (int, error) {
	n, err := u.ReadWriteCloser.Read(p)
	u.down.Write(p[:n])
	return n, err
}

// Write implements io.Writer: what the client says.
func (u *upgraded) Write(p []byte) (int, error) {
	u.up.Write(p)
	return u.ReadWriteCloser.Write(p)
}

// upgrade reads a connection along. Of exec and attach over WebSocket the frames are told, of all others the bytes are counted.
func (t *tap) upgrade(connection io.ReadWriteCloser, header http.Header) io.ReadWriteCloser {
	u := &upgraded{ReadWriteCloser: connection, down: &t.down, up: &t.up}
	if hasChannels(header) {
		u.down, u.up = io.MultiWriter(u.down, t.frames(false)), io.MultiWriter(u.up, t.frames(true))
	}
	return u
}

func hasChannels(response http.Header) bool {
	return strings.HasSuffix(response.Get("Sec-Websocket-Protocol"), "channel.k8s.io")
}

// channels are the first byte of a frame: https://github.com/kubernetes/kubernetes/issues/89163 has the last of them.
var channels = map[byte]string{0: "stdin", 1: "stdout", 2: "stderr", 3: "status", 4: "size", 255: "close"}

// frames reads WebSocket frames (RFC 6455, section 5.2).
func (t *tap) frames(toServer bool) *parts {
	var channel []byte // of the current message, whose later fragments do not repeat it
	return &parts{next: func(b []byte) int {
		if len(b) < 2 {
			return 0
		}
		head, length := 2, uint64(b[1]&0x7f)
		if long := map[uint64]int{126: 2, 127: 8}[length]; long > 0 {
			if head += long; len(b) < head {
				return 0
			}
			length = binary.BigEndian.Uint64(append(make([]byte, 8-long, 8), b[2:head]...))
		}
		mask := []byte{0, 0, 0, 0}
		if b[1]&0x80 != 0 {
			if head += len(mask); len(b) < head {
				return 0
			}
			mask = b[head-len(mask) : head]
		}
		if uint64(len(b)-head) < length {
			return 0
		}
		data := bytes.Clone(b[head : head+int(length)])
		for i := range data {
			data[i] ^= mask[i%len(mask)]
		}
		opcode := b[0] & 0x0f
		if opcode == 0 {
			data = slices.Concat(channel, data)
		}
		if opcode <= 2 {
			channel = data[:min(len(data), 1)]
		}
		if opcode <= 2 && len(data) > 1 { // one byte alone opens a channel
			t.witness.Frame(t.exchange, Frame{ToServer: toServer, Channel: channels[data[0]], Data: data[1:], At: time.Now()})
		}
		return head + int(length)
	}}
}
