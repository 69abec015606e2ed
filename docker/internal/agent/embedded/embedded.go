// Package embedded holds the agent's executables, which internal/tools/build writes into the bin directory.
package embedded

import (
	"bytes"
	"compress/gzip"
	"embed"
	"io"
)

// The directory always has a .gitignore, so the package also compiles without the executables.
//
//go:embed all:bin
var bin embed.FS

// Agent returns the Linux executable for a GOARCH. The error is fs.ErrNotExist if this build has none.
func Agent(arch string) ([]byte, error) {
	compressed, err := bin.ReadFile("bin/agent-" + arch + ".gz")
	if err != nil {
		return nil, err
	}
	r, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(r)
}
