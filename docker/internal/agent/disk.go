package agent

import (
	"context"
	"io/fs"
)

// This file has the operations on the disk of a separate node. Their dir is the root of that disk.

// Create says what Resolve creates if a path is missing.
type Create int

// The values follow the types of a hostPath volume.
const (
	CreateNothing   Create = iota
	CreateDirectory        // with its parents
	CreateFile             // in an existing directory
)

// CreateMissing creates those of files that do not exist. A path that ends in a slash is a directory.
func (f *Files) CreateMissing(ctx context.Context, dir string, files []File) error {
	_, err := f.call(ctx, FileRequest{Op: OpCreateMissing, Dir: dir, Files: files})
	return err
}

// Resolve follows the symbolic links in a path as if dir were the root. It returns a path relative to dir, and the
// type of the file there.
func (f *Files) Resolve(ctx context.Context, dir, name string, create Create) (string, fs.FileMode, error) {
	response, err := f.call(ctx, FileRequest{Op: OpResolve, Dir: dir, File: File{Path: name}, Create: create})
	return response.Path, response.Type, err
}

// LogPosition says how much of a container's log has been copied. The engine has no offsets, and its times neither
// are unique nor always increase, so a position counts from the first record with the newest time.
type LogPosition struct {
	Newest  int64 // in nanoseconds since 1970
	Records int
	First   uint32 // the CRC-32 of that first record, or 0 if it is unknown
}

// LogBatch is the next part of a container's log.
type LogBatch struct {
	Container  string // its ID
	File, Link string // absolute paths on the node
	Data       []byte
	From, To   LogPosition
}

// LogPosition returns the position of a container's log, which is zero if nothing has been copied.
func (f *Files) LogPosition(ctx context.Context, dir, container string) (LogPosition, error) {
	response, err := f.call(ctx, FileRequest{Op: OpLogPosition, Dir: dir, File: File{Path: container}})
	return response.Position, err
}

// AppendLog adds a batch to a log, and rotates a full file. It fails unless the log is at batch.From, so no line is
// written twice, even by a server that was killed with a request in flight.
func (f *Files) AppendLog(ctx context.Context, dir string, batch LogBatch) error {
	_, err := f.call(ctx, FileRequest{Op: OpAppendLog, Dir: dir, Log: &batch})
	return err
}

// PruneLogs removes what AppendLog wrote for all but some containers, and returns the number of logs that are left.
func (f *Files) PruneLogs(ctx context.Context, dir string, keep []string) (int, error) {
	response, err := f.call(ctx, FileRequest{Op: OpPruneLogs, Dir: dir, Keep: keep})
	return int(response.Size), err
}
