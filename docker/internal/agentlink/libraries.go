package agentlink

import (
	"archive/tar"
	"context"
	"debug/elf"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

// libraryDir holds an image's shared libraries. LD_LIBRARY_PATH names it, because the image has no ld.so.cache.
const libraryDir = "/kuberow-lib"

// A library is a file of the host that a program needs in its image.
type library struct{ hostPath, imagePath string }

// sharedLibraries returns the dynamic loader and the libraries of a program, or nothing if it is linked statically.
// A plain "go install" links dynamically if a C compiler is installed.
func sharedLibraries(ctx context.Context, program *os.File) ([]library, error) {
	file, err := elf.NewFile(program)
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(file.Progs, func(p *elf.Prog) bool { return p.Type == elf.PT_INTERP })
	if i < 0 {
		return nil, nil
	}
	interpreter, err := io.ReadAll(file.Progs[i].Open())
	if err != nil {
		return nil, err
	}
	loader := strings.TrimRight(string(interpreter), "\x00")
	// The loaders of glibc and musl both print "name => path (address)", including for indirect dependencies.
	list, err := exec.CommandContext(ctx, loader, "--list", program.Name()).CombinedOutput()
	if err != nil {
		return nil, fmt.Errorf("%s --list: %w: %s", loader, err, strings.TrimSpace(string(list)))
	}
	libraries := []library{{loader, loader}}
	for line := range strings.Lines(string(list)) {
		if name, location, found := strings.Cut(strings.TrimSpace(line), " => /"); found {
			location, _, _ = strings.Cut(location, " (0x")
			libraries = append(libraries, library{"/" + location, path.Join(libraryDir, path.Base(name))})
		}
	}
	return libraries, nil
}

func writeLibraries(layer *tar.Writer, libraries []library) error {
	dirs := map[string]bool{}
	for _, l := range libraries {
		content, err := os.ReadFile(l.hostPath)
		if err != nil {
			return err
		}
		name := strings.TrimPrefix(l.imagePath, "/")
		for i, c := range name { // the mode of an implicit parent directory is up to the engine
			if c == '/' && !dirs[name[:i]] {
				dirs[name[:i]] = true
				if err := layer.WriteHeader(&tar.Header{Name: name[:i+1], Mode: 0o755}); err != nil {
					return err
				}
			}
		}
		if err := layer.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(content))}); err != nil {
			return err
		}
		if _, err := layer.Write(content); err != nil {
			return err
		}
	}
	return nil
}
