package podns

import (
	"cmp"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"golang.org/x/sys/unix"

	"kuberow/internal/base/podns/cover"
)

// Cover changes cmd so that it sees source at target. Both must exist. If target is a symbolic link, source must be
// one too, and covers the link itself. Unlike with [Start], the helper becomes the command, so signals and the exit
// status need no forwarding.
func Cover(cmd *exec.Cmd, source, target string) {
	if cmd.Err == nil && cmd.Dir == "" { // so that Start still reports a missing program
		_, cmd.Err = exec.LookPath(cmd.Path)
	}
	if cmd.Err == nil {
		useCoverHelper(cmd, source, target)
	}
}

func useCoverHelper(cmd *exec.Cmd, source, target string) {
	cmd.Args = append([]string{cover.Name, source, target, cmd.Path}, cmd.Args...)
	cmd.Path = ownProgram
	if CoverKeepsPrivileges() {
		cmd.SysProcAttr = &syscall.SysProcAttr{Cloneflags: unix.CLONE_NEWNS}
		return
	}
	cmd.SysProcAttr, cmd.Err = namespaces(Spec{})
}

// CoverKeepsPrivileges reports whether Cover needs no user namespace, in which setuid programs gain nothing.
func CoverKeepsPrivileges() bool {
	var sets [2]unix.CapUserData
	err := unix.Capget(&unix.CapUserHeader{Version: unix.LINUX_CAPABILITY_VERSION_3}, &sets[0])
	return err == nil && os.Geteuid() == 0 && sets[0].Effective&(1<<unix.CAP_SYS_ADMIN) != 0
}

// CanCover returns nil if Cover works for these paths. Like [Available], it has to try.
func CanCover(source, target string) error {
	cmd := &exec.Cmd{}
	useCoverHelper(cmd, source, target)
	out, err := cmd.CombinedOutput()
	switch {
	case err == nil:
		return nil
	case cmd.Process == nil:
		return errors.New("this system does not allow a user namespace")
	}
	return errors.New(cmp.Or(strings.TrimSpace(strings.TrimPrefix(string(out), "kuberow:")), err.Error()))
}

// MakeTarget creates a directory to cover. It belongs to the owner of its parent, even under sudo.
func MakeTarget(path string) error {
	if err := os.Mkdir(path, 0o750); err != nil {
		return err
	}
	var parent unix.Stat_t
	if unix.Stat(filepath.Dir(path), &parent) == nil {
		_ = os.Lchown(path, int(parent.Uid), int(parent.Gid)) // only root can
	}
	return nil
}
