package play

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"kuberow/internal/base/clusterenv"
)

// noKuberc turns off the user's own defaults and aliases for kubectl.
var noKuberc = [2]string{"KUBERC", "off"}

func (d *Desk) target() clusterenv.Cluster {
	kubeconfig := filepath.Join(d.data(), "kubeconfig")
	if len(d.members) > 0 {
		kubeconfig = d.Cluster().Kubeconfig()
	}
	return clusterenv.Cluster{Kubeconfig: kubeconfig, DataDir: d.data(), CacheDir: filepath.Join(d.data(), "cache")}
}

// set returns the variables that a shell must export after the user's startup files.
func (d *Desk) set() [][2]string { return append(d.target().Variables(), noKuberc) }

// Env returns the environment of the student's shell. It keeps the user's home directory.
func (d *Desk) Env() []string {
	env, _ := clusterenv.Build(os.Environ(), d.target(), nil) // which cannot fail without a Home
	path := d.bin + string(os.PathListSeparator) + os.Getenv("PATH")
	return append(env, "PATH="+path, exerciseVariable+"=1", installedSQLiteVariable+"=", noKuberc[0]+"="+noKuberc[1])
}

const exerciseVariable = "KUBEROW_EXERCISE"

// InsideExercise reports whether this process has the environment of an exercise.
func InsideExercise() bool { return os.Getenv(exerciseVariable) != "" }

// PrepareScript gives [Desk.Env] to a command that may run the host's programs, and makes its ~/.kube/config lead to
// the cluster too. Call done after the command has exited.
func (d *Desk) PrepareScript(cmd *exec.Cmd) (done func(), err error) {
	env, home, err := d.openHome(clusterenv.Commands{Dir: cmd.Dir, Lines: []string{clusterenv.Line(cmd.Args)}})
	if err != nil {
		return nil, err
	}
	cmd.Env = env
	home.Wrap(cmd)
	return func() {
		failed := cmd.ProcessState != nil && !cmd.ProcessState.Success()
		if advice := home.Advice(""); failed && advice != "" {
			fmt.Fprintln(os.Stderr, advice)
		}
		home.Close()
	}, nil
}

func (d *Desk) openHome(commands clusterenv.Commands) (env []string, home *clusterenv.Home, err error) {
	commands.Private = d.builtIn
	if home, err = clusterenv.OpenHome(d.Env(), commands, os.Stderr); err != nil {
		return nil, nil, err
	}
	if env, err = clusterenv.Build(d.Env(), d.target(), home); err != nil {
		home.Close()
		return nil, nil, err
	}
	return env, home, nil
}
