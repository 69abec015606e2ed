package servers

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"path"
	"strings"
	"time"

	"kuberow/internal/model/netmodel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/vfs"
)

var contentTypes = map[string]string{
	".css": "text/css", ".gif": "image/gif", ".htm": "text/html", ".html": "text/html", ".jpeg": "image/jpeg",
	".jpg": "image/jpeg", ".js": "application/javascript", ".json": "application/json", ".png": "image/png",
	".svg": "image/svg+xml", ".txt": "text/plain", ".xml": "text/xml",
}

// document is what a request's path leads to. Each web server words the failures in its own way.
type document struct {
	network.Response
	file    string
	noIndex bool // file is a directory without index.html; the status is 403
}

// openDocument opens a file below root. Unless the status is 200, the response has no body yet.
func openDocument(files *vfs.FS, root string, r *network.Request) (d document) {
	d.file = strings.TrimSuffix(root, "/") + netmodel.CleanPath(r.URL.Path)
	info, err := files.Stat(d.file)
	if err == nil && info.IsDir() {
		if !strings.HasSuffix(d.file, "/") {
			location := *r.URL
			location.Path = netmodel.CleanPath(location.Path) + "/"
			d.Status = http.StatusMovedPermanently
			d.Header = []string{"Location: " + location.RequestURI()}
			return d
		}
		info, err = files.Stat(d.file + "index.html")
		if d.noIndex = errors.Is(err, fs.ErrNotExist); !d.noIndex {
			d.file += "index.html"
		}
	}
	var file *vfs.File
	if err == nil && info.Mode().IsRegular() {
		file, err = files.Open(d.file, vfs.Read, 0)
	}
	switch {
	case d.noIndex || errors.Is(err, fs.ErrPermission):
		d.Status = http.StatusForbidden
	case file == nil:
		d.Status = http.StatusNotFound
	default:
		d.Response = fileResponse(cmp.Or(contentTypes[path.Ext(d.file)], "application/octet-stream"), file)
	}
	return d
}

func fileResponse(contentType string, file *vfs.File) network.Response {
	info := file.Stat()
	return network.Response{Status: http.StatusOK, Stream: file, Length: info.Size(), Header: []string{
		"Content-Type: " + contentType,
		"Last-Modified: " + info.ModTime().UTC().Format(http.TimeFormat),
		fmt.Sprintf(`ETag: "%x-%x"`, info.ModTime().Unix(), info.Size()),
	}}
}

func (d *document) statusLine() string {
	return fmt.Sprintf("%d %s", d.Status, http.StatusText(d.Status))
}

func (d *document) setPage(format string, args ...any) {
	d.Header = append(d.Header, "Content-Type: text/html")
	d.Body = fmt.Sprintf(format, args...)
}

func isRead(r *network.Request) bool {
	return r.Method == http.MethodGet || r.Method == http.MethodHead
}

func requestLine(r *network.Request) string { return r.Method + " " + r.RequestURI + " " + r.Proto }

// commonLog formats a request in the Common Log Format, without a newline.
func commonLog(now time.Time, r *network.Request, response network.Response) string {
	size := response.Size()
	if r.Method == http.MethodHead {
		size = 0
	}
	return fmt.Sprintf("%s - - [%s] %q %d %d",
		r.Conn.Remote.Addr(), now.UTC().Format(accessLogTime), requestLine(r), response.Status, size)
}

// asWorker returns the files as a server's workers see them. A server that starts as root drops its privileges.
func asWorker(files *vfs.FS, id int) *vfs.FS {
	if files.User.UID != 0 {
		return files
	}
	return files.As(vfs.User{UID: id, GID: id})
}

// isUnedited reports whether nothing has written or replaced a file of the image. The content alone cannot tell,
// because it is an excerpt: an edit of the real file may find nothing to change here.
func isUnedited(files *vfs.FS, name, content string) bool {
	info, statErr := files.Stat(name)
	data, err := files.ReadFile(name)
	return statErr == nil && err == nil && info.ModTime().Equal(vfs.BuildTime) && string(data) == content
}

// errno returns the number of a file or socket error, which nginx and Apache print.
func errno(err error) int {
	switch {
	case errors.Is(err, vfs.ErrNotExist):
		return 2
	case errors.Is(err, vfs.ErrNotDir):
		return 20
	case errors.Is(err, vfs.ErrIsDir):
		return 21
	case errors.Is(err, vfs.ErrReadOnly):
		return 30
	case errors.Is(err, vfs.ErrTooLong):
		return 36
	case errors.Is(err, network.ErrInUse):
		return 98
	case errors.Is(err, network.ErrNotAvailable):
		return 99
	case errors.Is(err, network.ErrRefused):
		return 111
	case errors.Is(err, network.ErrUnreachable):
		return 113
	}
	return 13
}
