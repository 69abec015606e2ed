package kubectl

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"strings"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/native"
)

// How many levels of a directory are copied.
const (
	fileOnly  = 0
	oneLevel  = 1
	allLevels = 256
)

// mirror is a directory of the host that stands for the node's root. It holds only directories and regular files, so a
// clean path below it cannot lead out of it.
type mirror struct {
	node *native.Process
	root string
}

// newMirror also moves the process's working directory and temporary directory into the mirror.
func newMirror(p *native.Process) (*mirror, error) {
	m := &mirror{node: p, root: filepath.Join(p.Scratch, "node")}
	dir := m.hostPath(".")
	tmp := m.hostPath("/tmp")
	return m, errors.Join(
		os.MkdirAll(dir, 0o700), os.Chdir(dir),
		os.MkdirAll(tmp, 0o700), os.Setenv("TMPDIR", tmp), os.Setenv("TMP", tmp),
	)
}

func resolve(dir, name string) string {
	if path.IsAbs(name) {
		return path.Clean(name)
	}
	return path.Join("/", dir, name)
}

// hostPath returns the place of a node's file in the mirror.
func (m *mirror) hostPath(name string) string {
	local, err := filepath.Localize(path.Join(".", resolve(m.node.Dir, name)))
	if err != nil { // such as a backslash or a device's name on Windows
		m.node.NotSimulated("kubectl with the file name %q", name)
	}
	return filepath.Join(m.root, local)
}

// nodePath reverses hostPath, and leaves other paths alone.
func (m *mirror) nodePath(onHost string) string {
	return filepath.ToSlash(strings.TrimPrefix(onHost, m.root))
}

// isPlain reports whether a relative path means the same on the node and in the mirror.
func isPlain(name string) bool {
	_, err := filepath.Localize(name)
	return err == nil
}

// stage copies a file or directory from the node, and returns the name by which kubectl finds the copy.
// If there is no such file, kubectl reports that in its own words.
func (m *mirror) stage(name string, levels int) (string, error) {
	if name == "" {
		return "", nil
	}
	if err := m.copyIn(name, levels); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	if isPlain(name) {
		return name, nil
	}
	return m.hostPath(name), nil
}

func (m *mirror) copyIn(name string, levels int) error {
	mode, err := m.node.Stat(name)
	if err != nil {
		return err
	}
	if !mode.IsDir() {
		data, err := m.node.ReadFile(name)
		if err != nil {
			return err
		}
		return m.put(name, data, mode)
	}
	if err := os.MkdirAll(m.hostPath(name), 0o755); err != nil || levels == fileOnly {
		return err
	}
	entries, err := m.node.Call(nodeos.Call{Operation: nodeos.ReadDir, Name: name})
	if err != nil {
		return err
	}
	for _, entry := range entries.Names {
		if err := m.copyIn(path.Join(name, entry), levels-1); err != nil {
			return err
		}
	}
	return nil
}

func (m *mirror) put(name string, data []byte, mode fs.FileMode) error {
	file := m.hostPath(name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, data, mode.Perm()|0o600)
}

// outside writes a file that no path of the node can name.
func (m *mirror) outside(pattern string, data []byte) (string, error) {
	file, err := os.CreateTemp(m.node.Scratch, pattern)
	if err != nil {
		return "", err
	}
	_, err = file.Write(data)
	return file.Name(), errors.Join(err, file.Close())
}

// copyOut copies a file or directory of the host's scratch directory to the node, if it exists.
func (m *mirror) copyOut(from, to string) error {
	return filepath.WalkDir(from, func(file string, entry fs.DirEntry, err error) error {
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		if err != nil {
			return err
		}
		name := to + filepath.ToSlash(strings.TrimPrefix(file, from))
		if entry.IsDir() {
			return m.node.WriteFile(name, nil, fs.ModeDir)
		}
		if !entry.Type().IsRegular() {
			return fmt.Errorf("%s is not a regular file", name)
		}
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		return m.node.WriteFile(name, data, 0o644)
	})
}
