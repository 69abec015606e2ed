package podns

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sys/unix"
)

// A layer is a Mount or a Needed path. Its source is opened before the first mount, which may hide it.
type layer struct {
	descriptor int
	target     string
	isDir      bool
	readOnly   bool
	needed     bool
}

func (l layer) source() string { return fmt.Sprint("/proc/self/fd/", l.descriptor) }

// openLayers returns the layers in the order in which to mount them. The caller closes them, even after an error.
func openLayers(spec Spec) (layers []layer, err error) {
	for _, mount := range spec.Mounts {
		l, err := openLayer(mount.Source, mount.Target)
		if err != nil {
			return layers, fmt.Errorf("mount %s: %w", mount.Target, err)
		}
		l.readOnly = mount.ReadOnly
		layers = append(layers, l)
	}
	for _, needed := range spec.Needed {
		resolved, _ := filepath.EvalSymlinks(needed.Path)
		// A mount may hide a symbolic link, or what it leads to.
		for _, path := range slices.Compact([]string{needed.Path, resolved}) {
			l, unusable := openLayer(path, path) // then the command could not use it on the host either
			if unusable == nil {
				l.needed = true
				l.readOnly = !needed.Writable
				layers = append(layers, l)
			}
		}
	}
	// A directory sorts before what it contains.
	slices.SortStableFunc(layers, func(a, b layer) int { return strings.Compare(a.target, b.target) })
	return layers, nil
}

func openLayer(source, target string) (layer, error) {
	info, err := os.Stat(source)
	if err != nil {
		return layer{}, err
	}
	descriptor, err := unix.Open(source, unix.O_PATH|unix.O_CLOEXEC, 0)
	return layer{descriptor: descriptor, target: filepath.Join("/", target), isDir: info.IsDir()},
		os.NewSyscallError("open", err)
}

func closeLayers(layers []layer) {
	for _, l := range layers {
		_ = unix.Close(l.descriptor)
	}
}
