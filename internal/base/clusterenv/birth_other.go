//go:build !linux && !darwin

package clusterenv

import (
	"io/fs"
	"time"
)

func birthTime(string, fs.FileInfo) (born time.Time, known bool) { return time.Time{}, false }
