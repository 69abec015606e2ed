package servers

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/nginxconf"
	"kuberow/simulator/internal/vfs"
)

// documentRoot returns the directory of the request's block, and the prefix of the URI that an alias replaces.
func (r *nginxRequest) documentRoot() (root, replaced string) {
	if alias := r.block.Own("alias"); alias != nil {
		return nginxconf.Absolute(alias[0].Args[0]), r.location.Path
	}
	return strings.TrimSuffix(nginxconf.Absolute(r.block.Value("root", "html")), "/"), ""
}

// fileName joins the root and the URI as text, so an alias without its final slash has the effect that it has in nginx.
func (r *nginxRequest) fileName() string {
	root, replaced := r.documentRoot()
	return root + r.uri[len(replaced):]
}

// tryFiles sets the URI to the first candidate of try_files that exists, or else returns the last argument.
func (r *nginxRequest) tryFiles() (fallback string, found bool) {
	directives := r.block.Own("try_files")
	if directives == nil {
		return "", true
	}
	root, replaced := r.documentRoot()
	expand := func(candidate string) string {
		if !strings.Contains(candidate, "$") {
			return candidate
		}
		return strings.TrimPrefix(r.expand(candidate), replaced)
	}
	candidates := directives[0].Args
	for _, candidate := range candidates[:len(candidates)-1] {
		candidate, wantsDir := strings.CutSuffix(candidate, "/")
		name := expand(candidate)
		if info, err := r.files.Stat(root + name); err == nil && info.IsDir() == wantsDir {
			if r.uri = replaced + name; r.uri == "" {
				r.giveUp("nginx's try_files with an empty URI")
			}
			return "", true
		}
	}
	return expand(candidates[len(candidates)-1]), false
}

// serveFiles responds with a file, a directory's index file or its listing.
func (r *nginxRequest) serveFiles() network.Response {
	switch {
	case r.method != http.MethodGet && r.method != http.MethodHead && r.method != http.MethodPost:
		return r.fail(http.StatusMethodNotAllowed)
	case strings.HasSuffix(r.uri, "/"):
		return r.serveIndex()
	}
	name := r.fileName()
	info, err := r.files.Stat(name)
	if err == nil {
		err = r.files.Access(name, vfs.MayRead)
	}
	switch {
	case err != nil:
		return r.failOnFile(nginxFailure("open", name, err))
	case info.IsDir():
		return r.redirectToDirectory()
	case !info.Mode().IsRegular():
		return r.fail(http.StatusNotFound)
	case r.method == http.MethodPost:
		return r.fail(http.StatusMethodNotAllowed)
	}
	file, err := r.files.Open(name, vfs.Read, 0)
	if err != nil {
		return r.failOnFile(nginxFailure("open", name, err))
	}
	response := fileResponse(r.block.ContentType(r.uri), file)
	response.Status = cmp.Or(r.errorStatus, response.Status)
	if response.Status == http.StatusOK {
		r.applyConditions(&response)
	}
	return response
}

func (r *nginxRequest) hasHeader(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return r.Header.Get(name) != "" })
}

// isConditional reports whether the request has a header that can change a status of 200 even without a file.
func (r *nginxRequest) isConditional() bool {
	return r.hasHeader("If-Match", "If-Unmodified-Since") || r.Header.Get("If-None-Match") == "*"
}

// applyConditions handles the requests with which a browser validates its copy of a file.
func (r *nginxRequest) applyConditions(response *network.Response) {
	tag := r.Header.Get("If-None-Match")
	date := r.Header.Get("If-Modified-Since")
	if r.isConditional() || r.hasHeader("Range") || strings.ContainsAny(tag, ",/") {
		r.giveUp("nginx's response to a range or a precondition")
	}
	sameTag := tag == "" || slices.Contains(response.Header, "ETag: "+tag)
	sameDate := date == "" || slices.Contains(response.Header, "Last-Modified: "+date)
	if tag+date != "" && sameTag && sameDate {
		response.Status = http.StatusNotModified
	}
}

// failOnFile logs a file error and responds to it.
func (r *nginxRequest) failOnFile(err error) network.Response {
	status := http.StatusNotFound
	switch {
	case errors.Is(err, fs.ErrPermission):
		status = http.StatusForbidden
	case errors.Is(err, vfs.ErrLoop):
		return r.giveUp("nginx's response to a loop of symbolic links")
	}
	if status != http.StatusNotFound || r.block.Value("log_not_found", "on") == "on" {
		r.logError(err.Error())
	}
	return r.fail(status)
}

func (r *nginxRequest) indexNames() (names []string) {
	for _, d := range r.block.Inherited("index") {
		names = append(names, d.Args...)
	}
	if names == nil {
		return []string{"index.html"}
	}
	return names
}

func (r *nginxRequest) serveIndex() network.Response {
	dir := r.fileName()
	for _, index := range r.indexNames() {
		if strings.HasPrefix(index, "/") {
			return r.redirect(index, r.args)
		}
		_, err := r.files.Stat(dir + index)
		if err == nil {
			return r.redirect(r.uri+index, r.args)
		}
		info, dirErr := r.files.Stat(dir)
		switch {
		case errors.Is(err, fs.ErrPermission):
			return r.failOnFile(fmt.Errorf("%q is forbidden (%d: %w)", dir+index, errno(err), err))
		case !errors.Is(err, fs.ErrNotExist) || dirErr != nil:
			return r.failOnFile(fmt.Errorf("%q is not found (%d: %w)", dir+index, errno(err), err))
		case !info.IsDir():
			r.logError(fmt.Sprintf("%q is not a directory", dir))
			return r.fail(http.StatusInternalServerError)
		}
	}
	if r.block.Value("autoindex", "off") == "off" || r.method == http.MethodPost {
		r.logError(fmt.Sprintf("directory index of %q is forbidden", dir))
		return r.fail(http.StatusForbidden)
	}
	// nginx removes the last character, even if an alias has left the name without its final slash.
	return r.listDirectory(dir[:max(1, len(dir)-1)])
}

// nginxNameWidth is the width of the first column of a listing.
const nginxNameWidth = 50

var escapeHTML = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;").Replace

// listDirectory is the page of autoindex, which has directories first.
func (r *nginxRequest) listDirectory(dir string) network.Response {
	entries, err := r.files.ReadDir(dir)
	if err != nil {
		return r.failOnFile(nginxFailure("opendir", dir, err))
	}
	var directories, files strings.Builder
	for _, entry := range entries {
		name := entry.Name()
		if strings.HasPrefix(name, ".") {
			continue
		}
		if target, err := r.files.Stat(dir + "/" + name); err == nil {
			entry = target
		}
		if utf8.RuneCountInString(name) != len(name) || len(name) >= nginxNameWidth {
			return r.giveUp("nginx's listing of a file with a long or non-ASCII name")
		}
		link := strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
		size := strconv.FormatInt(entry.Size(), 10)
		list := &files
		if entry.IsDir() {
			name += "/"
			link += "/"
			size = "-"
			list = &directories
		}
		fmt.Fprintf(list, "<a href=\"%s\">%s</a>%*s %s %19s\r\n", link, escapeHTML(name),
			nginxNameWidth-len(name), "", entry.ModTime().UTC().Format("02-Jan-2006 15:04"), size)
	}
	const page = "<html>\r\n<head><title>Index of %[1]s</title></head>\r\n<body>\r\n<h1>Index of %[1]s</h1><hr><pre>" +
		"<a href=\"../\">../</a>\r\n%s%s</pre><hr></body>\r\n</html>\r\n"
	return network.Response{
		Status: cmp.Or(r.errorStatus, http.StatusOK), Header: []string{"Content-Type: text/html"},
		Body: fmt.Sprintf(page, escapeHTML(r.uri), &directories, &files),
	}
}
