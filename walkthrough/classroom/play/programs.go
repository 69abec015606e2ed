package play

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"kuberow/internal/base/gitignore"
	"kuberow/internal/base/program"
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
	install := program.Install
	if d.portable {
		install = program.InstallOutside
	}
	if d.bin, err = install(binary, filepath.Join(d.data(), "bin"), programs...); err != nil {
		return fmt.Errorf("provide kubectl: %w", err)
	}
	return gitignore.Add(d.data(), "/bin/", "/cache/", "/shell/") // the shell's history can have passwords
}

func (d *Desk) program(name string) string { return program.Path(d.bin, name) }

// Program returns the path of the built-in kubectl, sqlite3 or kuberow. It returns any other name unchanged.
func (d *Desk) Program(name string) string {
	if slices.Contains(programs, name) {
		return d.program(name)
	}
	return name
}
