package agent

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
)

// An archive has all files of a volume. It can be larger than memory, so it follows its request on the same stream.

// ArchiveDir is where an agent that runs CommandArchive has its volume.
const ArchiveDir = "/volume"

// archiveChunk is the most data in one Response.
const archiveChunk = 256 << 10

// Pack writes the archive of the agent's volume to w.
func (s *Session) Pack(ctx context.Context, w io.Writer) error {
	c, _, err := s.open(ctx, Request{Pack: true})
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Reset() })()
	for {
		data, err := receiveData(c)
		if err != nil || len(data) == 0 {
			return err
		}
		if _, err := w.Write(data); err != nil {
			return err
		}
	}
}

// Unpack replaces the files of the agent's volume with those of an archive.
func (s *Session) Unpack(ctx context.Context, archive io.Reader) error {
	c, _, err := s.open(ctx, Request{Unpack: true})
	if err != nil {
		return err
	}
	defer c.Close()
	defer context.AfterFunc(ctx, func() { _ = c.Reset() })()
	_, sendErr := io.Copy(c, archive)
	_ = c.CloseWrite() // fails if the agent has given up, and then its response says why
	_, err = receiveData(c)
	return errors.Join(err, sendErr)
}

func receiveData(r io.Reader) ([]byte, error) {
	var response Response
	if err := receive(r, &response); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrUnavailable, err)
	}
	if response.Error != nil {
		return nil, response.Error
	}
	return response.Data, nil
}

// ServeArchives handles Pack and Unpack until the session closes. The last Response has no data, and tells the result.
func (s *Session) ServeArchives(pack func(io.Writer) error, unpack func(io.Reader) error) {
	s.each(func(c *stream, request Request) {
		defer c.Close()
		err := send(c, Response{})
		switch {
		case err != nil:
		case request.Pack:
			chunks := bufio.NewWriterSize(dataSender{c}, archiveChunk)
			err = errors.Join(pack(chunks), chunks.Flush())
		case request.Unpack:
			err = unpack(c)
		default:
			err = errors.New("unknown request")
		}
		var result Response
		if err != nil {
			result.Error = newError(err)
		}
		_ = send(c, result) // fails only if the caller has given up
	})
}

type dataSender struct{ to io.Writer }

func (d dataSender) Write(p []byte) (int, error) { return len(p), send(d.to, Response{Data: p}) }
