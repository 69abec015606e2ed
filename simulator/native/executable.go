package native

import (
	"fmt"
	"os"
	"runtime"
	"sync"
)

// Executable returns a path that starts the running binary. A child from another build may not understand the server.
func Executable() (string, error) {
	if runtime.GOOS == "linux" {
		return "/proc/self/exe", nil // works even if the file was deleted or replaced
	}
	original, err := originalBinary()
	if err != nil {
		return "", err
	}
	return original.path, original.checkUnchanged()
}

type binary struct {
	path string
	info os.FileInfo
}

// originalBinary describes the file as it was when Register ran.
var originalBinary = sync.OnceValues(func() (binary, error) {
	path, err := os.Executable()
	if err != nil {
		return binary{}, err
	}
	info, err := os.Stat(path)
	return binary{path, info}, err
})

func (b binary) checkUnchanged() error {
	now, err := os.Stat(b.path)
	if err != nil || now.Size() != b.info.Size() || !now.ModTime().Equal(b.info.ModTime()) {
		return fmt.Errorf("after %s was deleted or replaced (restart the server)", b.path)
	}
	return nil
}
