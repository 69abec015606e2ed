package docker

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path"
	"time"

	cerrdefs "github.com/containerd/errdefs"
	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/pkg/stdcopy"

	"kuberow/docker/internal/agent"
)

// A line of a log in the CRI's format is "TIME STREAM TAG TEXT". The tag is F for a part that ends with a newline,
// and P for any other part of a line.

const (
	maxLogRecord = 16 << 10 // the engine splits longer lines, as containerd does
	maxLogBatch  = 256 << 10
	criTime      = "2006-01-02T15:04:05.000000000Z07:00"
)

var errLogEnded = errors.New("the engine has closed the log")

// logRecord is one line in that format.
type logRecord struct {
	time int64
	line []byte
}

// parseRecord converts a message of the engine, which is a time, a space and text.
func parseRecord(stream string, message []byte) (logRecord, error) {
	stamp, text, _ := bytes.Cut(message, []byte(" "))
	at, err := time.Parse(time.RFC3339Nano, string(stamp))
	if err != nil {
		return logRecord{}, fmt.Errorf("read the time of a log message: %w", err)
	}
	text, complete := bytes.CutSuffix(text, []byte("\n"))
	tag := "F"
	if !complete { // Podman splits short lines too, wherever a read ends
		tag = "P"
	}
	return logRecord{at.UnixNano(), fmt.Appendf(nil, "%s %s %s %s\n", at.UTC().Format(criTime), stream, tag, text)}, nil
}

// messageWriter is for stdcopy, which writes one message at a time.
type messageWriter func(message []byte) error

func (w messageWriter) Write(message []byte) (int, error) { return len(message), w(message) }

// readRecords calls emit for each message of a log that was requested with timestamps.
func readRecords(log io.Reader, tty bool, emit func(logRecord) error) error {
	to := func(stream string) messageWriter {
		return func(message []byte) error {
			record, err := parseRecord(stream, message)
			if err != nil {
				return err
			}
			return emit(record)
		}
	}
	if !tty {
		_, err := stdcopy.StdCopy(to("stdout"), to("stderr"), log)
		return err
	}
	return splitTerminalLog(log, to("stdout"))
}

// splitTerminalLog finds the messages of a container with a terminal, which the engine sends without frames. Each ends
// with a newline, or after maxLogRecord bytes of text.
func splitTerminalLog(log io.Reader, emit messageWriter) error {
	messages := bufio.NewScanner(log)
	messages.Split(func(data []byte, atEOF bool) (int, []byte, error) {
		longest := bytes.IndexByte(data, ' ') + 1 + maxLogRecord
		end := bytes.IndexByte(data[:min(len(data), longest)], '\n') + 1
		if end == 0 && (atEOF || len(data) >= longest) {
			end = min(len(data), longest)
		}
		if end == 0 {
			return 0, nil, nil
		}
		return end, data[:end], nil
	})
	for messages.Scan() {
		if err := emit(bytes.Replace(messages.Bytes(), []byte("\r\n"), []byte("\n"), 1)); err != nil {
			return err
		}
	}
	return messages.Err()
}

// advance returns the position after one more record.
func advance(p agent.LogPosition, record logRecord) agent.LogPosition {
	if record.time > p.Newest {
		return agent.LogPosition{Newest: record.time, Records: 1}
	}
	p.Records++
	return p
}

func isAfter(p, other agent.LogPosition) bool {
	return cmp.Or(cmp.Compare(p.Newest, other.Newest), cmp.Compare(p.Records, other.Records)) > 0
}

// logBatchOf returns an empty batch with the kubelet's names for a container's log.
func logBatchOf(c container.Summary) agent.LogBatch {
	namespace := c.Labels[labelNamespace]
	pod := c.Labels[labelPod]
	name := c.Labels[labelContainer]
	const maxName = 255 - len(".log")
	suffix := "_" + c.Labels[labelPodUID]
	dir := fmt.Sprintf("%.*s%s", 255-len(suffix), namespace+"_"+pod, suffix)
	return agent.LogBatch{
		Container: c.ID,
		File:      path.Join(podLogs, dir, name, c.Labels[labelAttempt]+".log"),
		Link:      path.Join(containerLogs, fmt.Sprintf("%.*s.log", maxName, pod+"_"+namespace+"_"+name+"-"+c.ID)),
	}
}

// followLog copies a container's log until that has exited.
func (r *Runtime) followLog(ctx context.Context, c container.Summary) error {
	err := r.copyLog(ctx, c, true)
	if errors.Is(err, errLogEnded) {
		err = r.copyLog(ctx, c, true)
	}
	if cerrdefs.IsNotFound(err) { // its log went with it
		return nil
	}
	return err
}

// copyLog appends to a container's log on its node what is missing there.
func (r *Runtime) copyLog(ctx context.Context, c container.Summary, follow bool) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	disk, err := r.openDisk(ctx, c.Labels[labelNode])
	if err != nil {
		return err
	}
	batch := logBatchOf(c)
	if batch.From, err = disk.LogPosition(ctx, diskDir, c.ID); err != nil {
		return err
	}
	records := make(chan logRecord, 256)
	var readErr error // final once records is closed
	go func() {
		defer close(records)
		readErr = r.readLog(ctx, c.ID, follow, records)
	}()
	err = appendRecords(records, batch, func(b agent.LogBatch) error { return disk.AppendLog(ctx, diskDir, b) })
	if err != nil {
		return err
	}
	return readErr
}

// appendRecords writes the records that follow batch.From, in as few batches as possible without waiting for more.
func appendRecords(records <-chan logRecord, batch agent.LogBatch, write func(agent.LogBatch) error) error {
	batch.To = batch.From
	if err := write(batch); err != nil { // a silent container has a log too
		return err
	}
	var position agent.LogPosition
	for record := range records {
		position = advance(position, record)
		if !isAfter(position, batch.To) {
			continue
		}
		batch.To = position
		batch.Data = append(batch.Data, record.line...)
		if len(records) > 0 && len(batch.Data) < maxLogBatch {
			continue
		}
		if err := write(batch); err != nil {
			return err
		}
		batch.From = batch.To
		batch.Data = nil
	}
	return nil
}

// readLog sends all records that the engine has kept.
func (r *Runtime) readLog(ctx context.Context, id string, follow bool, records chan<- logRecord) error {
	c, err := r.engine.ContainerInspect(ctx, id)
	if err != nil {
		return err
	}
	options := container.LogsOptions{ShowStdout: true, ShowStderr: true, Timestamps: true, Follow: follow}
	log, err := r.engine.ContainerLogs(ctx, id, options)
	if err != nil {
		return err
	}
	defer log.Close()
	err = readRecords(log, c.Config.Tty, func(record logRecord) error {
		select {
		case records <- record:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		}
	})
	if err != nil || !follow || !c.State.Running {
		return err
	}
	// A broken connection looks like the end of the log, and an exit may overtake the last lines. So a log is
	// complete only once it has been read after its container has exited.
	return errLogEnded
}
