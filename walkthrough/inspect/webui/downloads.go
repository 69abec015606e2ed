package webui

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"kuberow/walkthrough/inspect/redact"
)

// downloads maps the names under the class port's /get/ to their files.
type downloads map[string]download

type download struct {
	path    string
	checked fs.FileInfo // as it was before the check at start-up; nil for a binary
	private []string    // see Config.Private
}

// recheckBytes is the size up to which a file is checked for every download, even if it seems unchanged.
const recheckBytes = 64 << 10

// shareable checks the file again, because it may have changed since start-up.
func (d download) shareable() bool {
	now, err := os.Stat(d.path)
	unchanged := err == nil && d.checked != nil && os.SameFile(now, d.checked) &&
		now.Size() == d.checked.Size() && now.ModTime().Equal(d.checked.ModTime())
	return unchanged && now.Size() > recheckBytes || checkShareable(d.path, d.private) == nil
}

var (
	releaseBinary = regexp.MustCompile(`^kuberow-((?:linux|darwin|windows|\w+bsd)-\w+)(\.exe)?$`)
	unsafeInShell = regexp.MustCompile(`[^\pL\pN ._()-]`)
)

// findDownloads collects the files in dir ("" for none), this binary, and the releases next to it.
// It reports the files that it withholds to out.
func findDownloads(dir string, private []string, out io.Writer) (downloads, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find the kuberow binary: %w", err)
	}
	files := downloads{}
	entries, err := os.ReadDir(dir)
	if dir != "" && err != nil {
		return nil, fmt.Errorf("--class-files must be a readable directory: %w", err)
	}
	for _, e := range entries {
		if !e.Type().IsRegular() {
			continue
		}
		path := filepath.Join(dir, e.Name())
		info, err := os.Stat(path)
		if err == nil {
			err = checkShareable(path, private)
		}
		if err != nil {
			fmt.Fprintf(out, "kuberow: not sharing %q: %v\n", e.Name(), err)
			continue
		}
		files[e.Name()] = download{path, info, private}
	}
	for _, dir := range []string{filepath.Dir(self), filepath.Join(filepath.Dir(self), "release")} {
		entries, _ := os.ReadDir(dir) // releases are optional
		for _, e := range entries {
			if !e.IsDir() && releaseBinary.MatchString(e.Name()) {
				files[e.Name()] = download{path: filepath.Join(dir, e.Name())}
			}
		}
	}
	name := "kuberow-" + runtime.GOOS + "-" + runtime.GOARCH
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	files[name] = download{path: self}
	return files, nil
}

func checkShareable(path string, private []string) error {
	what, err := redact.Sensitive(path)
	if what == "" && slices.ContainsFunc(private, func(other string) bool { return sameContents(path, other) }) {
		what = "the server's credentials"
	}
	if what != "" {
		return fmt.Errorf("it contains %s; to share it anyway, put it in a zip file", what)
	}
	return err
}

// sameContents is false if either file is missing.
func sameContents(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	if errA != nil || errB != nil || infoA.Size() != infoB.Size() {
		return false
	}
	dataA, errA := os.ReadFile(a)
	dataB, errB := os.ReadFile(b)
	return errA != nil || errB != nil || bytes.Equal(dataA, dataB) // what cannot be compared is withheld
}

func (d downloads) serveList(w http.ResponseWriter, req *http.Request) {
	curl := "curl"
	if strings.Contains(req.UserAgent(), "Windows") {
		curl = "curl.exe"
	}
	for _, name := range slices.Sorted(maps.Keys(d)) {
		fmt.Fprintln(w, downloadCommand(curl, name, req.Host))
	}
}

func (d downloads) serveFile(w http.ResponseWriter, req *http.Request) {
	file, ok := d[req.PathValue("name")]
	if !ok || !file.shareable() {
		http.Error(w, "kuberow: file not found; /get/ lists the available files", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Disposition", "attachment")
	http.ServeFile(w, req, file.path)
}

// downloadCommand returns the command that a student pastes into sh, cmd or PowerShell. In PowerShell 5.1, curl
// without .exe is Invoke-WebRequest, which reads -O as -OutFile, so the command always names the file.
func downloadCommand(curl, name, host string) string {
	escaped := strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
	link := "http://" + host + "/get/" + escaped
	switch binary := releaseBinary.FindStringSubmatch(name); {
	case binary != nil && binary[2] != "":
		return "curl.exe -o kuberow.exe " + link
	case binary != nil:
		return "curl -o kuberow " + link + " && chmod +x kuberow"
	}
	return fmt.Sprintf(`%s -o "%s" %s`, curl, unsafeInShell.ReplaceAllString(name, "_"), link)
}
