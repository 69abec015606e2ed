package agent

import "context"

// File is a file to write. Mode holds Unix permission bits, such as 0o2755.
type File struct {
	Path     string
	Data     []byte
	Mode     uint32
	UID, GID int
	Link     string `json:",omitempty"` // the target, if it is a symbolic link
}

// FileOp names a method of Files.
type FileOp int

// The file operations.
const (
	OpWriteVolume FileOp = iota
	OpWriteFile
	OpMakeDir
	OpSetGroup
	OpSubPath
	OpReadFile
	OpUsage

	// These are for the disk of a separate node; see disk.go.
	OpCreateMissing
	OpResolve
	OpLogPosition
	OpAppendLog
	OpPruneLogs
)

// FileRequest is an operation that is confined to Dir, even if a pod has planted symbolic links there.
type FileRequest struct {
	Op     FileOp
	Inside *Process
	Dir    string
	File   File
	Files  []File
	Limit  int64

	Create Create
	Log    *LogBatch
	Keep   []string
}

// Files operates on the file system of a container.
type Files struct {
	Session *Session
	Inside  *Process // nil for the container that the session is connected to
}

// Close stops the helper container, if there is one.
func (f *Files) Close() error {
	if f.Inside != nil {
		return nil
	}
	return f.Session.Close()
}

func (f *Files) call(ctx context.Context, request FileRequest) (Response, error) {
	request.Inside = f.Inside
	return f.Session.Call(ctx, Request{File: &request})
}

// WriteVolume atomically replaces the files of a ConfigMap, Secret or projected volume, unless they are unchanged.
func (f *Files) WriteVolume(ctx context.Context, dir string, files []File) error {
	_, err := f.call(ctx, FileRequest{Op: OpWriteVolume, Dir: dir, Files: files})
	return err
}

// WriteFile writes a file in place, so that bind mounts of it see the change.
func (f *Files) WriteFile(ctx context.Context, dir string, file File) error {
	_, err := f.call(ctx, FileRequest{Op: OpWriteFile, Dir: dir, File: file})
	return err
}

// MakeDir creates a directory if it is missing, and sets its mode and owner.
func (f *Files) MakeDir(ctx context.Context, dir string, mode uint32, uid, gid int) error {
	_, err := f.call(ctx, FileRequest{Op: OpMakeDir, Dir: dir, File: File{Mode: mode, UID: uid, GID: gid}})
	return err
}

// SetGroup gives a group read and write access to everything in dir, as fsGroup requires.
func (f *Files) SetGroup(ctx context.Context, dir string, gid int) error {
	_, err := f.call(ctx, FileRequest{Op: OpSetGroup, Dir: dir, File: File{GID: gid}})
	return err
}

// SubPath resolves the symbolic links in sub, which is relative to dir. It creates missing directories with the mode
// and group of dir.
func (f *Files) SubPath(ctx context.Context, dir, sub string) (string, error) {
	response, err := f.call(ctx, FileRequest{Op: OpSubPath, Dir: dir, File: File{Path: sub}})
	return response.Path, err
}

// ReadFile returns up to limit bytes of a regular file.
func (f *Files) ReadFile(ctx context.Context, dir, name string, limit int64) ([]byte, error) {
	response, err := f.call(ctx, FileRequest{Op: OpReadFile, Dir: dir, File: File{Path: name}, Limit: limit})
	return response.Data, err
}

// Usage returns the bytes of storage that dir uses.
func (f *Files) Usage(ctx context.Context, dir string) (int64, error) {
	response, err := f.call(ctx, FileRequest{Op: OpUsage, Dir: dir})
	return response.Size, err
}
