package runner

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"net/http"
	"os"

	"kuberow/walkthrough/classroom/hub/workspace"
)

// upload stores the request's body. It replaces a file only with the parameter replace.
func upload(w http.ResponseWriter, r *http.Request, dir string) error {
	data, err := io.ReadAll(r.Body)
	if err != nil {
		return err
	}
	query := r.URL.Query()
	name := query.Get("name")
	path, err := pathIn(dir, name)
	if err != nil {
		return err
	}
	switch info, err := os.Lstat(path); {
	case errors.Is(err, fs.ErrNotExist):
	case err != nil:
		return err
	case info.IsDir():
		return fmt.Errorf("the name %s belongs to a folder", name)
	case !query.Has("replace"):
		http.Error(w, "the file "+name+" already exists", http.StatusPreconditionFailed)
		return nil
	}
	return replaceFile(path, data)
}

// download sends a file, or without a name, a zip file of all that are outside hidden folders.
// It reads everything first, so that a failure is an error and not a truncated file.
func download(w http.ResponseWriter, r *http.Request, dir string) (err error) {
	var data []byte
	if name := r.FormValue("name"); name != "" {
		data, _, err = readForDownload(dir, name)
	} else {
		data, err = zipFiles(dir)
	}
	if err == nil {
		_, err = w.Write(data)
	}
	return err
}

func readForDownload(dir, name string) ([]byte, fs.FileInfo, error) {
	path, err := pathIn(dir, name)
	if err != nil {
		return nil, nil, err
	}
	info, err := os.Stat(path)
	switch {
	case err != nil:
		return nil, nil, err
	case !info.Mode().IsRegular():
		return nil, nil, fmt.Errorf("the name %s is not that of a regular file", name)
	case info.Size() > workspace.MaxTransferBytes:
		return nil, nil, fmt.Errorf("the file %s is larger than %d MiB", name, workspace.MaxTransferBytes>>20)
	}
	data, err := os.ReadFile(path)
	return data, info, err
}

func zipFiles(dir string) ([]byte, error) {
	names, unreadable, err := findFiles(dir, math.MaxInt)
	if err := errors.Join(err, unreadable); err != nil {
		return nil, err
	}
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for _, name := range names {
		if err := addToZip(archive, dir, name); err != nil {
			return nil, err
		}
		if packed.Len() > workspace.MaxTransferBytes {
			return nil, fmt.Errorf("the files are larger than %d MiB together; download them one by one",
				workspace.MaxTransferBytes>>20)
		}
	}
	err = archive.Close()
	return packed.Bytes(), err
}

func addToZip(archive *zip.Writer, dir, name string) error {
	data, info, err := readForDownload(dir, name)
	if err != nil {
		return err
	}
	header := &zip.FileHeader{Name: name, Method: zip.Deflate, Modified: info.ModTime()}
	header.SetMode(info.Mode())
	entry, err := archive.CreateHeader(header)
	if err == nil {
		_, err = entry.Write(data)
	}
	return err
}
