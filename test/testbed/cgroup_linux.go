package testbed

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
)

const (
	cgroupRoot   = "/sys/fs/cgroup"
	cgroupPrefix = "kuberow-testbed-"
)

// removeScript removes cgroups once its input closes. It retries, because killed processes take a moment to leave.
const removeScript = `cat
for dir; do
	tries=0
	until find "$dir" -depth -type d -delete 2>/dev/null; do
		[ $((tries += 1)) -lt 600 ] || { echo "cannot remove $dir" >&2; exit 1; }
		sleep 0.2
	done
done`

// A hierarchy is a cgroup v1 hierarchy, or the only one of cgroup v2.
type hierarchy struct {
	controllers string // as mount options; empty for v2
	parent      string // the directory in which to create cgroups
}

// hierarchies prefers the caller's own cgroups as parents, so that its limits still apply. In v2, a cgroup that has
// processes cannot delegate controllers, which leaves only the root.
func hierarchies() ([]hierarchy, error) {
	if _, err := os.Stat(cgroupRoot + "/cgroup.controllers"); err == nil {
		return []hierarchy{{parent: cgroupRoot}}, nil
	}
	text, err := os.ReadFile("/proc/self/cgroup")
	var all []hierarchy
	for line := range strings.Lines(string(text)) {
		if f := strings.SplitN(strings.TrimSpace(line), ":", 3); f[1] != "" {
			all = append(all, hierarchy{f[1], filepath.Join(cgroupRoot, strings.TrimPrefix(f[1], "name="), f[2])})
		}
	}
	return all, err
}

// create makes a cgroup below h.parent, and returns its directory.
func (h hierarchy) create(name string) (string, error) {
	dir := filepath.Join(h.parent, name)
	// A new cpuset of v1 has no CPUs, and a cgroup of v2 has only the controllers that its parent passes on.
	return dir, host(`mkdir "$1"; cd "$1"
		case $2 in
		*cpuset*) cat ../cpuset.cpus >cpuset.cpus; cat ../cpuset.mems >cpuset.mems ;;
		"") case $3 in */*) sed 's/[^ ]\+/+&/g' ../cgroup.controllers >../cgroup.subtree_control ;; esac ;;
		esac`, dir, h.controllers, name)
}

// createCgroups creates the parents of the machines' cgroups, which are all that could outlive the namespaces.
//
// A process in its own session removes them when this one calls remove or dies. If that process is killed too, the
// next run finds the cgroups unlocked and removes them.
func createCgroups(name string) (remove func() error, err error) {
	all, err := hierarchies()
	if err != nil {
		return nil, err
	}
	// Runs take turns, because a new cgroup looks abandoned until it is locked.
	turn, err := lockDir(cgroupRoot, syscall.LOCK_EX)
	if err != nil {
		return nil, err
	}
	defer turn.Close()
	cleaner := exec.Command("sh", "-c", removeScript, "sh")
	cleaner.Stderr = os.Stderr
	cleaner.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	var failed error
	for _, h := range all {
		_, err := h.create(name)
		failed = errors.Join(failed, err)
		dirs, _ := filepath.Glob(filepath.Join(h.parent, cgroupPrefix+"*"))
		for _, dir := range dirs {
			lock, err := lockDir(dir, syscall.LOCK_EX|syscall.LOCK_NB)
			if err != nil { // another run uses it
				continue
			}
			defer lock.Close() // the cleaner inherits the lock
			if filepath.Base(dir) == name {
				cleaner.Args = append(cleaner.Args, dir)
				cleaner.ExtraFiles = append(cleaner.ExtraFiles, lock)
			} else {
				failed = errors.Join(failed, host(removeScript, dir))
			}
		}
	}
	input, err := cleaner.StdinPipe()
	if err == nil {
		err = cleaner.Start()
	}
	if err != nil {
		return nil, err
	}
	remove = func() error { return errors.Join(input.Close(), cleaner.Wait()) }
	if failed != nil {
		return nil, errors.Join(fmt.Errorf("create cgroups: %w", failed), remove())
	}
	return remove, nil
}

func lockDir(path string, how int) (*os.File, error) {
	dir, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(dir.Fd()), how); err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return dir, nil
}
