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

// Target returns where the commands of the desk must go.
func (d *Desk) Target() clusterenv.Cluster {
	kubeconfig := filepath.Join(d.data(), "kubeconfig")
	if len(d.members) > 0 {
		kubeconfig = d.Cluster().Kubeconfig()
	}
	return clusterenv.Cluster{Kubeconfig: kubeconfig, DataDir: d.data(), CacheDir: filepath.Join(d.data(), "cache")}
}

// reset returns what a shell must do after the user's startup files.
func (d *Desk) reset() reset {
	return reset{unset: d.Target().Unset(), set: append(d.Target().Variables(), noKuberc)}
}

// Env returns the environment of the student's shell. It keeps the user's home directory.
func (d *Desk) Env() []string {
	env, _ := clusterenv.Build(os.Environ(), d.Target(), nil) // which cannot fail without a Home
	path := d.bin + string(os.PathListSeparator) + os.Getenv("PATH")
	return append(env, "PATH="+path, exerciseVariable+"=1", installedSQLiteVariable+"=", noKuberc[0]+"="+noKuberc[1])
}

const exerciseVariable = "KUBEROW_EXERCISE"

// InsideExercise reports whether this process has the environment of an exercise.
func InsideExercise() bool { return os.Getenv(exerciseVariable) != "" }

// prepareScript gives [Desk.Env] and a private home to a command that may run the host's programs. Call done after the
// command has exited.
func (d *Desk) prepareScript(cmd *exec.Cmd) (done func(), err error) {
	commands := clusterenv.Commands{Dir: cmd.Dir, Lines: []string{clusterenv.Line(cmd.Args)}}
	home, err := clusterenv.OpenHome(d.Env(), commands, os.Stderr)
	if err != nil {
		return nil, err
	}
	if cmd.Env, err = clusterenv.Build(d.Env(), d.Target(), home); err != nil {
		home.Close()
		return nil, err
	}
	home.Wrap(cmd)
	return func() {
		failed := cmd.ProcessState != nil && !cmd.ProcessState.Success()
		if advice := home.Advice(""); failed && advice != "" {
			fmt.Fprintln(os.Stderr, advice)
		}
		home.Close()
	}, nil
}
