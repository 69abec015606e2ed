package docker

import (
	"context"
	"errors"
	"io"
	"strconv"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"

	"kuberow/docker/dockerhost"
	"kuberow/docker/internal/agent"
)

// This file copies the log of one container to its node. When the engine follows a log and falls behind, it skips
// whole files without telling its client. So following only shows that there is more, which a second request reads.

const (
	maxLogBatch = 256 << 10
	logPause    = 250 * time.Millisecond // between two reads of one log
	wholeLog    = "all"
)

var (
	errLogEnded   = errors.New("the engine has closed the log")
	errShortTail  = errors.New("the part of the log does not have all that is new")
	errLogEmptied = errors.New("the log no longer has the records that were copied")
)

// logTails are the numbers of last records to try. The engine finds those without decoding the whole log.
var logTails = []string{"128", "4096", "65536"}

// followLog copies a container's log until that has exited.
func (r *Runtime) followLog(ctx context.Context, c container.Summary) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	grown := make(signal, 1)
	watching, endWatch := context.WithCancel(ctx)
	go func() {
		defer endWatch()
		r.watchLog(ctx, c.ID, grown)
	}()
	for {
		ended := watching.Err() != nil
		complete, err := r.copyLog(ctx, c)
		switch {
		case cerrdefs.IsNotFound(err): // its log went with it
			return nil
		case err != nil || complete:
			return err
		case ended:
			return errLogEnded
		}
		select {
		case <-watching.Done():
		case <-time.After(logPause):
		}
		select {
		case <-watching.Done():
		case <-grown:
		}
	}
}

// A signal says that something has happened since it was last received. Its capacity is 1.
type signal chan struct{}

func (s signal) send() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// Write sends the signal, and discards the data.
func (s signal) Write(data []byte) (int, error) {
	s.send()
	return len(data), nil
}

// watchLog writes to w whenever a log grows, until the container exits or the connection breaks. It starts with the
// last record, which stands for all that were written while it connected.
func (r *Runtime) watchLog(ctx context.Context, id string, w io.Writer) {
	options := container.LogsOptions{ShowStdout: true, ShowStderr: true, Follow: true, Tail: "1"}
	log, err := r.engine.ContainerLogs(ctx, id, options)
	if err != nil { // the next read reports it
		return
	}
	defer log.Close()
	_, _ = io.Copy(w, log)
}

// copyLog appends to a container's log on its node what is missing there. The log is complete only if the container
// had exited before it was read.
func (r *Runtime) copyLog(ctx context.Context, c container.Summary) (complete bool, err error) {
	found, err := r.engine.ContainerInspect(ctx, c.ID)
	if err != nil {
		return false, err
	}
	disk, err := r.openDisk(ctx, c.Labels[labelNode])
	if err != nil {
		return false, err
	}
	batch := logBatchOf(c)
	if batch.From, err = disk.LogPosition(ctx, diskDir, c.ID); err != nil {
		return false, err
	}
	read := func(tail string, emit func(logRecord) error) error { return r.readLog(ctx, found, tail, emit) }
	if r.podman.Load() {
		read = withoutGaps(read)
	}
	write := func(b agent.LogBatch) error { return disk.AppendLog(ctx, diskDir, b) }
	exited := !dockerhost.HasProcess(found.State.Status) // Podman clears State.Running as soon as a stop begins
	return exited, appendRecords(read, batch, write)
}

// A logReader calls emit for the last records of a log. tail is their number, or wholeLog.
type logReader func(tail string, emit func(logRecord) error) error

func (r *Runtime) readLog(
	ctx context.Context, c container.InspectResponse, tail string, emit func(logRecord) error,
) error {
	options := container.LogsOptions{ShowStdout: true, ShowStderr: true, Timestamps: true, Tail: tail}
	log, err := r.engine.ContainerLogs(ctx, c.ID, options)
	if err != nil {
		return err
	}
	defer log.Close()
	return readRecords(log, c.Config.Tty, emit)
}

// withoutGaps refuses a tail that has more or fewer lines than requested. Podman collects a tail, and then goes on
// reading at the end of the file, so it skips what was written in between. Only the length of its answer shows that.
func withoutGaps(read logReader) logReader {
	return func(tail string, emit func(logRecord) error) error {
		if tail == wholeLog {
			return read(tail, emit)
		}
		var records []logRecord
		lines := 0
		err := read(tail, func(record logRecord) error {
			if len(records) == 0 || !records[len(records)-1].partial {
				lines++
			}
			records = append(records, record)
			return nil
		})
		if err != nil {
			return err
		}
		if strconv.Itoa(lines) != tail {
			return errShortTail
		}
		for _, record := range records {
			if err := emit(record); err != nil {
				return err
			}
		}
		return nil
	}
}

// appendRecords writes the records that follow batch.From.
func appendRecords(read logReader, batch agent.LogBatch, write func(agent.LogBatch) error) error {
	err := appendAfter(batch.From, read, batch, write)
	if errors.Is(err, errLogEmptied) { // so the records with the newest time are new too
		return appendAfter(agent.LogPosition{Newest: batch.From.Newest}, read, batch, write)
	}
	return err
}

// appendAfter writes the records that follow a position. It writes nothing if it returns errLogEmptied.
func appendAfter(
	start agent.LogPosition, read logReader, batch agent.LogBatch, write func(agent.LogBatch) error,
) error {
	batch.To = start
	var position, skipped agent.LogPosition
	err := readSince(read, start.Newest, func(record logRecord) error {
		position = advance(position, record)
		if !isAfter(position, start) {
			skipped = position
			return nil
		}
		if isEmptied(start, skipped) {
			return errLogEmptied
		}
		batch.To = position
		batch.Data = append(batch.Data, record.line...)
		if len(batch.Data) < maxLogBatch {
			return nil
		}
		full := batch
		batch.From = batch.To
		batch.Data = nil
		return write(full)
	})
	if err != nil {
		return err
	}
	if isEmptied(start, skipped) {
		return errLogEmptied
	}
	return write(batch) // even an empty one, because a silent container has a log too
}

// readSince reads the shortest tail that has both the first record with a time, and an older one before it. Without
// such a tail, it reads all that the engine has kept.
func readSince(read logReader, since int64, emit func(logRecord) error) error {
	for _, tail := range logTails {
		if since == 0 {
			break
		}
		var sawOlder, found bool
		err := read(tail, func(record logRecord) error {
			switch {
			case found:
			case record.time < since:
				sawOlder = true
				return nil
			case record.time > since || !sawOlder:
				return errShortTail
			}
			found = true
			return emit(record)
		})
		if found || err != nil && !errors.Is(err, errShortTail) {
			return err
		}
	}
	return read(wholeLog, emit)
}
