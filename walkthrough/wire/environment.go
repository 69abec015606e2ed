package wire

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/process"
	"kuberow/internal/base/program"
)

// openShell prepares the commands' directory and programs. Call closeShell even if it fails.
func (p *Replay) openShell(d *document) (err error) {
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
	commands := clusterenv.Commands{Dir: p.shell.Dir, Lines: d.commandLines()}
	if p.shell.home, err = clusterenv.OpenHome(p.Env, commands, p.Out); err != nil {
		return err
	}
	p.shell.failed = func(output string) { d.homeAdvice = cmp.Or(p.shell.home.Advice(output), d.homeAdvice) }
	p.shell.failed("")                                  // a link can also change what a successful command prints
	if _, err := exec.LookPath("kubectl"); err != nil { // kuberow has one built in
		if err := p.ownKubectl(); err != nil {
			return err
		}
	}
	return nil
}

// closeShell stops every process that the commands started, and removes their temporary files.
func (p *Replay) closeShell() {
	for _, j := range slices.Concat(p.jobs, p.helpers) {
		j.stop()
	}
	if p.shell.group != nil {
		p.shell.group.Kill()
	}
	p.shell.home.Close()
	_ = os.RemoveAll(p.temp) // the verdict does not depend on it
}

// openProxy returns a proxy for one command, and the environment that leads to it. dir is for its files.
func (p *Replay) openProxy(dir string, w Witness) (proxy *Proxy, env []string, err error) {
	if proxy, err = openProxy(p.Config, w, p.shell.home); err != nil {
		return nil, nil, err
	}
	cluster := clusterenv.Cluster{DataDir: dir, CacheDir: filepath.Join(dir, "cache"), UserChosen: !p.disposable}
	if cluster.Kubeconfig, err = writeKubeconfig(dir, proxy.directKubeconfig); err == nil {
		env, err = clusterenv.Build(p.Env, cluster, p.shell.home)
	}
	if err != nil {
		return nil, nil, errors.Join(err, proxy.Close())
	}
	return proxy, env, nil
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
