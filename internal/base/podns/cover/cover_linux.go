package cover

import (
	"fmt"
	"os"
	"runtime"
	"syscall"

	"golang.org/x/sys/unix"
)

const exitCannotExec = 126 // as in a shell

func init() {
	if len(os.Args) > 3 && os.Args[0] == Name {
		os.Exit(run(os.Args[1], os.Args[2], os.Args[3], os.Args[4:]))
	}
}

// run returns only if it fails, or if there is no command.
func run(source, target, path string, args []string) int {
	err := IsolateMounts()
	if err == nil {
		err = bindExactly(source, target)
	}
	if err == nil {
		err = DropCapabilities()
	}
	if err == nil && path != "" {
		err = fmt.Errorf("run %s: %w", path, syscall.Exec(path, args, os.Environ()))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "kuberow:", err)
		return exitCannotExec
	}
	return 0
}

// bindExactly makes a bind mount. It does not follow a symbolic link at the end of either path.
func bindExactly(source, target string) error {
	var paths []string
	for _, path := range []string{source, target} {
		descriptor, err := unix.Open(path, unix.O_PATH|unix.O_NOFOLLOW|unix.O_CLOEXEC, 0)
		if err != nil {
			return fmt.Errorf("open %s: %w", path, err)
		}
		paths = append(paths, fmt.Sprint("/proc/self/fd/", descriptor))
	}
	if err := unix.Mount(paths[0], paths[1], "", unix.MS_BIND|unix.MS_REC, ""); err != nil {
		return fmt.Errorf("cover %s: %w", target, err)
	}
	return nil
}

// IsolateMounts keeps new mounts from reaching the host, or each other.
func IsolateMounts() error {
	if err := unix.Mount("", "/", "", unix.MS_REC|unix.MS_SLAVE, ""); err != nil {
		return fmt.Errorf("use a mount namespace: %w", err)
	}
	return nil
}

// DropCapabilities applies to the programs that this goroutine starts.
func DropCapabilities() error {
	runtime.LockOSThread() // each thread has its own capabilities
	if err := unix.Prctl(unix.PR_CAP_AMBIENT, unix.PR_CAP_AMBIENT_CLEAR_ALL, 0, 0, 0); err != nil {
		return fmt.Errorf("drop capabilities: %w", err)
	}
	return nil
}
