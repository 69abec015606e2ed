package dockerhost

import (
	"fmt"
	"os"
	"syscall"
)

// fileID returns the file index of a directory, or "".
func fileID(dir string) string {
	file, err := os.Open(dir)
	if err != nil {
		return ""
	}
	defer func() { _ = file.Close() }()
	var info syscall.ByHandleFileInformation
	if syscall.GetFileInformationByHandle(syscall.Handle(file.Fd()), &info) != nil {
		return ""
	}
	return fmt.Sprint(uint64(info.FileIndexHigh)<<32 | uint64(info.FileIndexLow))
}
