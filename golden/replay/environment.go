package replay

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"

	"golang.org/x/tools/txtar"

	"kuberow/golden/internal/recording"
	"kuberow/golden/wire"
	"kuberow/internal/base/clusterenv"
	"kuberow/internal/base/program"
)

// dirVariable names the recording's directory, which the commands leave if the recording has input files.
const dirVariable = "KUBEROW_TEST_DIR"

// openEnvironment prepares the commands' directories and programs, and starts their shell. Call closeEnvironment even
// if it fails.
func (s *session) openEnvironment(ctx context.Context) error {
	d := s.document
	path, err := filepath.Abs(d.path)
	if err != nil {
		return err
	}
	if s.temp, err = os.MkdirTemp("", "kuberow-replay-"); err != nil {
		return fmt.Errorf("create a temporary directory: %w", err)
	}
	s.env = append(slices.Clone(s.Env), dirVariable+"="+filepath.Dir(path))
	if d.cases != nil {
		s.env = append(s.env, recording.CaseVariable+"="+filepath.Dir(path)+"/"+d.caseName)
	}
	s.dir = filepath.Dir(d.path)
	if len(d.archive.Files) > 0 {
		s.dir = filepath.Join(s.temp, "files")
		if err := writeFiles(s.dir, d.archive.Files); err != nil {
			return err
		}
	}
	s.kubeconfig.path = filepath.Join(s.temp, kubeconfigName)
	if s.kubeconfig.endpoint, err = wire.NewEndpoint(s.cluster.config); err != nil {
		return err
	}
	commands := clusterenv.Commands{Dir: s.dir, Lines: d.commandLines(), Test: path}
	if s.home, err = clusterenv.OpenHome(s.env, commands, s.Out); err != nil {
		return err
	}
	if _, err := exec.LookPath("kubectl"); err != nil { // kuberow has one built in
		if err := s.ownKubectl(); err != nil {
			return err
		}
	}
	surround(s.run, s.env, s.temp, s.dir)
	if d.cases != nil || bytes.Contains(d.raw, []byte(dirVariable)) { // otherwise, the file may have recorded it as a part of <home>
		surround(s.run, s.env, s.temp, filepath.Dir(path))
	}
	s.run.MaskTemp(s.file)
	return s.openShell(ctx)
}

// openShell needs a proxy only for the environment that leads to it, which is the same for every foreground command.
func (s *session) openShell(ctx context.Context) error {
	proxy, env, err := s.openForeground(witnesses{})
	if err != nil {
		return err
	}
	defer func() { _ = proxy.Close() }() // it has served nothing
	s.kubeconfig.env = env
	s.shell, err = startShell(ctx, s.file.Shell, s.temp, func(cmd *exec.Cmd) {
		cmd.Dir = s.dir
		cmd.Env = env
		s.home.Wrap(cmd)
	})
	return err
}

// adviseOnHome is for the latest command, which has failed although it should not.
func (s *session) adviseOnHome(step *recording.Step) {
	s.document.homeAdvice = cmp.Or(s.home.Advice(s.latestOutput, step.Runnable()), s.document.homeAdvice)
}

// closeEnvironment stops every process that the commands started, and removes their temporary files.
func (s *session) closeEnvironment() {
	if s.shell != nil {
		s.shell.close()
	}
	for _, j := range s.jobs {
		j.stop()
	}
	if s.kubeconfig.endpoint != nil {
		s.kubeconfig.endpoint.Close()
	}
	s.document.homeAdvice = cmp.Or(s.document.homeAdvice, s.home.Advice(""))
	s.home.Close()
	_ = os.RemoveAll(s.temp) // the verdict does not depend on it
}

// ownKubectl puts this program on the commands' PATH as kubectl.
func (s *session) ownKubectl() error {
	self, err := os.Executable()
	var bin string
	if err == nil {
		bin, err = program.Install(self, s.temp, "kubectl")
	}
	if err != nil {
		return fmt.Errorf("kubectl is not on PATH, and linking the built-in one failed: %w", err)
	}
	s.env = append(s.env, "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	return nil
}

// writeFiles puts input files into a directory.
func writeFiles(dir string, files []txtar.File) error {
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
