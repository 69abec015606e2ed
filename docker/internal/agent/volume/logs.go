//go:build linux

package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"slices"
	"sync"
	"time"

	"kuberow/docker/internal/agent"
)

const (
	// maxLogSize is the kubelet's default. One full file is kept, so that a collector can finish reading it.
	maxLogSize = 10 << 20
	// logStates has a logState for each container. It is apart from the logs, which pods may truncate or delete.
	logStates    = "var/lib/kubelet/log-positions"
	nextLogState = logStates + ".next"
	maxLogState  = 16 << 10
)

// logState lists the files that were written for a container. Nothing else is ever removed.
type logState struct {
	File, Link, Rotated string // absolute paths on the node
	Position            agent.LogPosition
}

// logging makes a batch and its position one step.
var logging sync.Mutex

// readLogState returns the zero state for a container without one.
func readLogState(disk *os.Root, container string) (state logState, err error) {
	data, err := readFile(disk, path.Join(logStates, container), maxLogState)
	if errors.Is(err, fs.ErrNotExist) || err == nil && len(data) == 0 { // a power cut may leave it empty
		return state, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &state)
	}
	if err != nil {
		return state, fmt.Errorf("read /%s/%s: %w", logStates, container, err)
	}
	return state, nil
}

func writeLogState(disk *os.Root, container string, state logState) error {
	data, err := json.Marshal(state)
	if err != nil {
		return err
	}
	if err := disk.MkdirAll(logStates, 0o700); err != nil {
		return err
	}
	if err := writeFile(disk, nextLogState, agent.File{Data: data, Mode: 0o600, UID: -1, GID: -1}); err != nil {
		return err
	}
	return disk.Rename(nextLogState, path.Join(logStates, container))
}

func logPosition(disk *os.Root, container string) (agent.LogPosition, error) {
	logging.Lock()
	defer logging.Unlock()
	state, err := readLogState(disk, container)
	return state.Position, err
}

func appendLog(disk *os.Root, batch *agent.LogBatch) error {
	logging.Lock()
	defer logging.Unlock()
	state, err := readLogState(disk, batch.Container)
	if err != nil {
		return err
	}
	if state.Position != batch.From {
		return fmt.Errorf("%s was written concurrently", batch.File)
	}
	state.File = batch.File
	state.Link = batch.Link
	if err := rotateLog(disk, &state, len(batch.Data)); err != nil {
		return err
	}
	if err := linkLog(disk, state); err != nil {
		return err
	}
	failure := appendFile(disk, "."+state.File, batch.Data, 0o640)
	if failure == nil {
		state.Position = batch.To
	}
	return errors.Join(failure, writeLogState(disk, batch.Container, state))
}

// rotateLog renames a file that has no room for more bytes, as the kubelet does.
func rotateLog(disk *os.Root, state *logState, more int) error {
	info, err := disk.Stat("." + state.File)
	if err != nil {
		return ignoreMissing(err)
	}
	if more == 0 || info.Size()+int64(more) <= maxLogSize {
		return nil
	}
	if err := removeFiles(disk, state.Rotated); err != nil {
		return err
	}
	state.Rotated = state.File + time.Now().UTC().Format(".20060102-150405")
	return disk.Rename("."+state.File, "."+state.Rotated)
}

// linkLog creates the directories of a log, and its link in /var/log/containers.
func linkLog(disk *os.Root, state logState) error {
	for _, name := range []string{state.File, state.Link} {
		if err := disk.MkdirAll("."+path.Dir(name), 0o755); err != nil {
			return err
		}
	}
	if err := disk.Symlink(state.File, "."+state.Link); !errors.Is(err, fs.ErrExist) {
		return err
	}
	return nil
}

func pruneLogs(disk *os.Root, keep []string) (left int64, err error) {
	logging.Lock()
	defer logging.Unlock()
	containers, err := list(disk, logStates)
	err = ignoreMissing(err)
	for _, container := range containers {
		if slices.Contains(keep, container) {
			left++
		} else {
			err = errors.Join(err, removeLog(disk, container))
		}
	}
	return left, err
}

func removeLog(disk *os.Root, container string) error {
	state, err := readLogState(disk, container)
	if err != nil {
		return err
	}
	if err := removeFiles(disk, state.Link, state.File, state.Rotated); err != nil {
		return err
	}
	if state.File != "" {
		dir := path.Dir(state.File)
		// The directories of the container and of the pod stay while they hold other files.
		_ = removeFiles(disk, dir, path.Dir(dir))
	}
	return disk.Remove(path.Join(logStates, container))
}

// removeFiles skips empty names.
func removeFiles(disk *os.Root, names ...string) error {
	for _, name := range names {
		if name == "" {
			continue
		}
		if err := ignoreMissing(disk.Remove("." + name)); err != nil {
			return err
		}
	}
	return nil
}

func ignoreMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
