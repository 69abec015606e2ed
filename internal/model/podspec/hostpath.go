package podspec

import (
	"fmt"
	"io/fs"

	corev1 "k8s.io/api/core/v1"
)

// HostPathType is the kind of file that a hostPath volume requires.
type HostPathType struct {
	name string
	Mode fs.FileMode // only the type bits
}

// HostPathTypes has every hostPath type that is checked.
var HostPathTypes = map[corev1.HostPathType]HostPathType{
	corev1.HostPathDirectoryOrCreate: {"directory", fs.ModeDir},
	corev1.HostPathDirectory:         {"directory", fs.ModeDir},
	corev1.HostPathFileOrCreate:      {"file", 0},
	corev1.HostPathFile:              {"file", 0},
	corev1.HostPathSocket:            {"socket file", fs.ModeSocket},
	corev1.HostPathCharDev:           {"character device", fs.ModeDevice | fs.ModeCharDevice},
	corev1.HostPathBlockDev:          {"block device", fs.ModeDevice},
}

// Mismatch returns upstream's error for a path that is missing or has another type.
func (t HostPathType) Mismatch(path string) error {
	return fmt.Errorf("hostPath type check failed: %s is not a %s", path, t.name)
}
