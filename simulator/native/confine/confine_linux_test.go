package confine

import (
	"errors"
	"io/fs"
	"net"
	"os"
	"os/exec"
	"runtime"
	"testing"
	"unsafe"

	ll "github.com/landlock-lsm/go-landlock/landlock/syscall"
	"golang.org/x/sys/unix"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// inChild runs body in a new process in an empty directory, because confinement cannot be undone.
func inChild(t *testing.T, body func()) {
	if os.Getenv("CONFINE_TEST_CHILD") != "" {
		body()
		if !t.Failed() {
			os.Exit(0) // a confined process could not write a coverage report
		}
		return
	}
	child := exec.Command("/proc/self/exe", "-test.run=^"+t.Name()+"$")
	child.Dir = t.TempDir()
	child.Env = []string{"CONFINE_TEST_CHILD=1", "GORACE=atexit_sleep_ms=0"}
	if output, err := child.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}

// kernelVersion returns the version of Landlock, or 0.
func kernelVersion() int {
	version, err := ll.LandlockGetABIVersion()
	if err != nil {
		return 0
	}
	return version
}

func listen(t *testing.T) *net.TCPAddr {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	t.Cleanup(func() { must(t, listener.Close()) })
	return listener.Addr().(*net.TCPAddr)
}

func connect(address net.Addr) error {
	conn, err := net.Dial("tcp", address.String())
	if err != nil {
		return err
	}
	return conn.Close()
}

func read(name string) error {
	_, err := os.ReadFile(name)
	return err
}

func expect(t *testing.T, what string, err error, denied bool) {
	t.Helper()
	if denied && !errors.Is(err, fs.ErrPermission) || !denied && err != nil {
		t.Errorf("%s: got %v, want denied = %v", what, err, denied)
	}
}

// onEarlierThread starts a thread now, and returns a function that runs action on it.
func onEarlierThread(action func() error) func() error {
	turn := make(chan error)
	go func() {
		runtime.LockOSThread()
		turn <- nil
		<-turn
		turn <- action()
	}()
	<-turn
	return func() error {
		turn <- nil
		return <-turn
	}
}

// checkConfinement confines this process, and expects what the given version of Landlock enforces.
func checkConfinement(t *testing.T, version int) {
	must(t, os.Mkdir("own", 0o700))
	for _, name := range []string{"marker", "own/program"} {
		must(t, os.WriteFile(name, []byte("#!/bin/sh\n"), 0o700))
	}
	api := listen(t)
	other := listen(t)
	readOnThread := onEarlierThread(func() error { return read("marker") })
	must(t, To(Access{Directories: []string{"own"}, Port: api.AddrPort().Port(), Self: true}))

	must(t, os.Mkdir("own/dir", 0o700))
	must(t, os.WriteFile("own/file", nil, 0o600))
	must(t, read("own/file"))
	if version != 1 {
		must(t, os.Rename("own/file", "own/dir/file"))
	}
	must(t, os.Symlink("../marker", "own/link"))
	must(t, connect(api))
	must(t, exec.Command("/proc/self/exe", "-test.list=^$").Run())

	_, err := os.ReadDir(".")
	expect(t, "list", err, version >= 1)
	expect(t, "read", read("marker"), version >= 1)
	expect(t, "read through a link", read("own/link"), version >= 1)
	expect(t, "read on another thread", readOnThread(), version >= 1)
	expect(t, "run", exec.Command("./marker").Run(), version >= 1)
	expect(t, "run an own file", exec.Command("own/program").Run(), version >= 1)
	expect(t, "write", os.WriteFile("marker", nil, 0o600), version >= 1)
	expect(t, "create", os.WriteFile("new", nil, 0o600), version >= 1)
	expect(t, "truncate", os.Truncate("marker", 0), version >= 3)
	expect(t, "remove", os.Remove("marker"), version >= 1)
	expect(t, "connect", connect(other), version >= 4)
}

func TestConfinement(t *testing.T) {
	t.Logf("Landlock version %d", kernelVersion())
	inChild(t, func() { checkConfinement(t, kernelVersion()) })
}

func TestZeroAccessAllowsNothing(t *testing.T) {
	inChild(t, func() {
		address := listen(t)
		must(t, To(Access{}))
		expect(t, "create", os.WriteFile("new", nil, 0o600), kernelVersion() >= 1)
		expect(t, "start again", exec.Command("/proc/self/exe", "-test.list=^$").Run(), kernelVersion() >= 1)
		expect(t, "connect", connect(address), kernelVersion() >= 4)
	})
}

func TestMissingDirectoryIsAnError(t *testing.T) {
	inChild(t, func() {
		err := To(Access{Directories: []string{"missing"}})
		if errors.Is(err, fs.ErrNotExist) != (kernelVersion() >= 1) {
			t.Errorf("got %v", err)
		}
	})
}

// rejectCall makes a system call fail in this process, if its third argument is at least minimum.
func rejectCall(t *testing.T, call, minimum uint32, errno unix.Errno) {
	const numberOffset, thirdArgumentOffset = 0, 32 // in struct seccomp_data
	filter := []unix.SockFilter{
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: numberOffset},
		{Code: unix.BPF_JMP | unix.BPF_JEQ, K: call, Jf: 3},
		{Code: unix.BPF_LD | unix.BPF_W | unix.BPF_ABS, K: thirdArgumentOffset},
		{Code: unix.BPF_JMP | unix.BPF_JGE, K: minimum, Jf: 1},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ERRNO | uint32(errno)},
		{Code: unix.BPF_RET, K: unix.SECCOMP_RET_ALLOW},
	}
	program := &unix.SockFprog{Len: uint16(len(filter)), Filter: &filter[0]}
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	must(t, unix.Prctl(unix.PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0))
	_, _, failure := unix.Syscall(unix.SYS_SECCOMP, unix.SECCOMP_SET_MODE_FILTER, unix.SECCOMP_FILTER_FLAG_TSYNC,
		uintptr(unsafe.Pointer(program)))
	if failure != 0 {
		t.Fatal(failure)
	}
}

func TestOtherSystems(t *testing.T) {
	const errataQuery = 2
	for _, c := range []struct {
		name          string
		call, minimum uint32
		errno         unix.Errno
		version       int
	}{
		{"absent", unix.SYS_LANDLOCK_CREATE_RULESET, 0, unix.ENOSYS, 0},
		{"disabled", unix.SYS_LANDLOCK_CREATE_RULESET, 0, unix.EOPNOTSUPP, 0},
		{"forbidden", unix.SYS_LANDLOCK_CREATE_RULESET, 0, unix.EPERM, 0},
		{"no rules", unix.SYS_LANDLOCK_ADD_RULE, 0, unix.ENOSYS, 0},
		{"no enforcement", unix.SYS_LANDLOCK_RESTRICT_SELF, 0, unix.EPERM, 0},
		// Without errata, the library falls back to version 5, and confines the threads one by one.
		{"older", unix.SYS_LANDLOCK_CREATE_RULESET, errataQuery, unix.EINVAL, min(5, kernelVersion())},
	} {
		t.Run(c.name, func(t *testing.T) {
			inChild(t, func() {
				rejectCall(t, c.call, c.minimum, c.errno)
				checkConfinement(t, c.version)
			})
		})
	}
}
