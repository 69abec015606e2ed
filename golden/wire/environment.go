package wire

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/golden/internal/recording"
	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/process"
	"kuberow/internal/base/program"
)

// openShell prepares the commands' directory and programs. Call closeShell even if it fails.
func (p *Replay) openShell(d *document, format int) (err error) {
	if _, err := exec.LookPath("sh"); err != nil {
		return fmt.Errorf("replay runs commands with sh; put one on PATH, such as that of Git for Windows: %w", err)
	}
	if p.temp, err = os.MkdirTemp("", "kuberow-replay-"); err != nil {
		return fmt.Errorf("create a temporary directory: %w", err)
	}
	if p.shell.group, err = process.NewGroup(shellOptions); err != nil {
		return err
	}
	p.shell.Dir = filepath.Dir(d.path)
	if len(d.archive.Files) > 0 {
		p.shell.Dir = filepath.Join(p.temp, "files")
		if err := WriteFiles(p.shell.Dir, d.archive.Files); err != nil {
			return err
		}
	}
	p.document = d
	p.kubeconfig.path = filepath.Join(p.temp, kubeconfigName)
	commands := clusterenv.Commands{Dir: p.shell.Dir, Lines: d.commandLines()}
	commands.Test, _ = filepath.Abs(d.path) // or else the commands identify it
	if format >= recording.TerminalFormat {
		if p.kubeconfig.endpoint, err = newEndpoint(p.Config); err != nil {
			return err
		}
	}
	if format >= recording.SharedShellFormat {
		p.shell.shared = &sharedShell{}
		if p.shell.shared.dir, err = os.MkdirTemp(p.temp, "shell-"); err != nil {
			return fmt.Errorf("create a temporary directory: %w", err)
		}
	}
	if p.shell.home, err = clusterenv.OpenHome(p.Env, commands, p.Out); err != nil {
		return err
	}
	if _, err := exec.LookPath("kubectl"); err != nil { // kuberow has one built in
		if err := p.ownKubectl(); err != nil {
			return err
		}
	}
	return nil
}

// adviseOnHome is for the latest command, which has failed although it should not.
func (p *Replay) adviseOnHome() {
	p.document.homeAdvice = cmp.Or(p.shell.homeAdvice(), p.document.homeAdvice)
}

// closeShell stops every process that the commands started, and removes their temporary files.
func (p *Replay) closeShell() {
	for _, j := range slices.Concat(p.jobs, p.helpers) {
		j.stop()
	}
	if p.shell.group != nil {
		p.shell.group.Kill()
	}
	if p.kubeconfig.endpoint != nil {
		p.kubeconfig.endpoint.close()
	}
	if p.shell.home != nil {
		p.document.homeAdvice = cmp.Or(p.document.homeAdvice, p.shell.home.Advice(""))
	}
	p.shell.home.Close()
	_ = os.RemoveAll(p.temp) // the verdict does not depend on it
}

// ownKubectl puts this program on the commands' PATH as kubectl.
func (p *Replay) ownKubectl() error {
	self, err := os.Executable()
	var bin string
	if err == nil {
		bin, err = program.Install(self, p.temp, "kubectl")
	}
	if err != nil {
		return fmt.Errorf("kubectl is not on PATH, and linking the built-in one failed: %w", err)
	}
	p.Env = append(p.Env, "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	return nil
}

// WriteFiles puts input files into a directory.
func WriteFiles(dir string, files []txtar.File) error {
	for _, f := range files {
		if !filepath.IsLocal(f.Name) {
			return fmt.Errorf("input file %q is outside the recording's directory", f.Name)
		}
		path := filepath.Join(dir, f.Name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return fmt.Errorf("create the directory for %q: %w", f.Name, err)
		}
		if err := os.WriteFile(path, f.Data, 0o755); err != nil {
			return fmt.Errorf("write input file: %w", err)
		}
	}
	return nil
}
