package peer

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"

	"github.com/vmihailenco/msgpack/v5"
	"github.com/vmihailenco/msgpack/v5/msgpcode"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// A frame is a msgpack bin: some bytes that say how long it is, then the message as Raft's own protobuf. So who reads a
// stream knows what a frame costs before it takes any of it.

// maxFrame is above what Raft makes: a message of a megabyte of entries, or one entry of the largest command.
const maxFrame = 64 << 20

// writeFrame appends a frame to w.
func writeFrame(w *bufio.Writer, m *pb.Message) error {
	data, err := proto.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode raft message: %w", err)
	}
	return msgpack.NewEncoder(w).EncodeBytes(data)
}

// readFrame reads the next frame. It takes memory as the bytes come, not as the header claims.
func readFrame(r *bufio.Reader) (*pb.Message, error) {
	size, err := frameSize(r)
	if err != nil {
		return nil, err
	}
	if size > maxFrame {
		return nil, fmt.Errorf("read raft message: %d bytes exceeds the limit of %d", size, maxFrame)
	}
	data, err := io.ReadAll(io.LimitReader(r, size))
	if err == nil && int64(len(data)) < size {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return nil, fmt.Errorf("read raft message: %w", err)
	}
	m := &pb.Message{}
	if err := proto.Unmarshal(data, m); err != nil {
		return nil, fmt.Errorf("decode raft message: %w", err)
	}
	return m, nil
}

// frameSize reads the head of a msgpack bin. The encoder chooses the shortest of three.
func frameSize(r *bufio.Reader) (int64, error) {
	code, err := r.ReadByte()
	if err != nil {
		return 0, err // io.EOF between two frames is the end
	}
	head := make([]byte, 4)
	switch code {
	case msgpcode.Bin8:
		_, err = io.ReadFull(r, head[3:])
	case msgpcode.Bin16:
		_, err = io.ReadFull(r, head[2:])
	case msgpcode.Bin32:
		_, err = io.ReadFull(r, head)
	default:
		return 0, fmt.Errorf("read raft message: a frame begins with %#x, which is not a msgpack bin header", code)
	}
	return int64(binary.BigEndian.Uint32(head)), err
}
