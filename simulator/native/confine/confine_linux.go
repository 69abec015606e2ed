package confine

import (
	"errors"
	"os"
	"strings"
	"syscall"
	"time"

	"github.com/landlock-lsm/go-landlock/landlock"
	ll "github.com/landlock-lsm/go-landlock/landlock/syscall"
)

const directoryRights = ll.AccessFSReadFile | ll.AccessFSWriteFile | ll.AccessFSTruncate | ll.AccessFSReadDir |
	ll.AccessFSMakeReg | ll.AccessFSMakeDir | ll.AccessFSMakeSym | ll.AccessFSRemoveFile | ll.AccessFSRemoveDir

// To confines all threads of this process, and its future children. A system without Landlock is not an error.
func To(access Access) error {
	version, err := ll.LandlockGetABIVersion()
	if err != nil {
		return nil //nolint:nilerr // the kernel lacks Landlock, or a seccomp profile hides it
	}
	_, _ = time.Now().Zone() // loads the time zone while its file is readable

	directories := landlock.PathAccess(directoryRights, access.Directories...)
	if version >= 2 { // on version 1, asking to move files between directories would turn all rules off
		directories = directories.WithRefer()
	}
	rules := []landlock.Rule{directories, landlock.RWFiles(os.DevNull).IgnoreIfMissing()}
	if access.Port != 0 {
		rules = append(rules, landlock.ConnectTCP(access.Port))
	}
	if access.Self {
		files, err := programFiles()
		if err != nil {
			return err
		}
		rules = append(rules, landlock.ROFiles(files...).IgnoreIfMissing())
	}
	err = landlock.V11.BestEffort().Restrict(rules...)
	if errors.Is(err, syscall.ENOSYS) || errors.Is(err, syscall.EPERM) {
		return nil // a seccomp profile allows only some of the calls
	}
	return err
}

// programFiles returns what it takes to start this binary. With cgo, that includes the loader and shared libraries.
func programFiles() ([]string, error) {
	mappings, err := os.ReadFile("/proc/self/maps")
	if err != nil {
		return nil, err
	}
	files := []string{"/proc/self/exe", "/etc/ld.so.cache"}
	for line := range strings.SplitSeq(string(mappings), "\n") {
		attributes, name, _ := strings.Cut(line, "/")
		if strings.Contains(attributes, " r-xp ") && strings.Contains(name, ".so") {
			files = append(files, "/"+name)
		}
	}
	return files, nil
}
