package docker

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"hash/crc32"
	"io"
	"path"
	"time"

	"github.com/docker/docker/api/types/container"
	"github.com/docker/docker/pkg/stdcopy"

	"kuberow/docker/internal/agent"
)

// A line of a log in the CRI's format is "TIME STREAM TAG TEXT". The tag is F for a part that ends with a newline,
// and P for any other part of a line.

const (
	maxLogRecord = 16 << 10 // the engine splits longer lines, as containerd does
	criTime      = "2006-01-02T15:04:05.000000000Z07:00"
)

// logRecord is one line in that format.
type logRecord struct {
	time    int64
	line    []byte
	partial bool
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
	line := fmt.Appendf(nil, "%s %s %s %s\n", at.UTC().Format(criTime), stream, tag, text)
	return logRecord{time: at.UnixNano(), line: line, partial: !complete}, nil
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
		return agent.LogPosition{Newest: record.time, Records: 1, First: crc32.ChecksumIEEE(record.line)}
	}
	p.Records++
	return p
}

func isAfter(p, other agent.LogPosition) bool {
	return cmp.Or(cmp.Compare(p.Newest, other.Newest), cmp.Compare(p.Records, other.Records)) > 0
}

// isEmptied reports whether the records that a reader has skipped are others than those that were copied, although
// they have the same time. Podman 5.4 gives times in whole seconds, and can empty a full log within one.
func isEmptied(copied, skipped agent.LogPosition) bool {
	startsElsewhere := copied.First != 0 && skipped.First != copied.First
	return skipped.Newest == copied.Newest && (startsElsewhere || skipped.Records < copied.Records)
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
