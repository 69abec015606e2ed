package play

import (
	"fmt"
	"os"
	"path/filepath"

	"kuberow/internal/program"
)

// programs are what lies on the desk. All are kuberow, which looks at the name that it is called by.
var programs = []string{"kubectl", "sqlite3", "kuberow"}

// layOut puts the programs into the first directory of PATH; anew each time, for kuberow may have moved.
func (d *Desk) layOut(binary string) (err error) {
	if binary == "" {
		binary, err = os.Executable()
	} else {
		binary, err = filepath.Abs(binary)
	}
	if err != nil {
		return fmt.Errorf("find the kuberow executable: %w", err)
	}
	if err := os.MkdirAll(d.bin(), 0o700); err != nil {
		return fmt.Errorf("create a directory for kubectl: %w", err)
	}
	for _, name := range programs {
		if err := program.Link(binary, d.program(name)); err != nil {
			return fmt.Errorf("link kuberow as %s: %w", name, err)
		}
	}
	return nil
}

func (d *Desk) program(name string) string { return program.Path(d.bin(), name) }
