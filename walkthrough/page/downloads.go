package page

import (
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	"kuberow/internal/redact"
)

// downloads maps the names under the class port's /get/ to their paths.
type downloads map[string]string

var (
	releaseBinary = regexp.MustCompile(`^kuberow-((?:linux|darwin|windows|\w+bsd)-\w+)(\.exe)?$`)
	unsafeInShell = regexp.MustCompile(`[^\pL\pN ._()-]`)
)

// findDownloads collects the files in dir ("" for none), this binary, and the releases next to it.
// It reports the files that it withholds to out.
func findDownloads(dir string, out io.Writer) (downloads, error) {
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
		if err := checkShareable(path); err != nil {
			fmt.Fprintf(out, "kuberow: not sharing %q: %v\n", e.Name(), err)
			continue
		}
		files[e.Name()] = path
	}
	for _, dir := range []string{filepath.Dir(self), filepath.Join(filepath.Dir(self), "release")} {
		entries, _ := os.ReadDir(dir) // releases are optional
		for _, e := range entries {
			if !e.IsDir() && releaseBinary.MatchString(e.Name()) {
				files[e.Name()] = filepath.Join(dir, e.Name())
			}
		}
	}
	name := "kuberow-" + runtime.GOOS + "-" + runtime.GOARCH
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	files[name] = self
	return files, nil
}

func checkShareable(path string) error {
	what, err := redact.Sensitive(path)
	if what != "" {
		return fmt.Errorf("it contains %s; to share it anyway, put it in a zip file", what)
	}
	return err
}

func (d downloads) serveList(w http.ResponseWriter, req *http.Request) {
	for _, name := range slices.Sorted(maps.Keys(d)) {
		fmt.Fprintln(w, downloadCommand(name, req.Host))
	}
}

func (d downloads) serveFile(w http.ResponseWriter, req *http.Request) {
	path, ok := d[req.PathValue("name")]
	if !ok || checkShareable(path) != nil { // the file may have changed since start-up
		http.Error(w, "kuberow: file not found; /get/ lists the available files", http.StatusNotFound)
		return
	}
	w.Header().Set("Content-Disposition", "attachment")
	http.ServeFile(w, req, path)
}

// downloadCommand returns the command that a student pastes into sh, cmd or PowerShell.
func downloadCommand(name, host string) string {
	escaped := strings.ReplaceAll(url.QueryEscape(name), "+", "%20")
	link := "http://" + host + "/get/" + escaped
	switch binary := releaseBinary.FindStringSubmatch(name); {
	case binary != nil && binary[2] != "":
		return "curl.exe -o kuberow.exe " + link
	case binary != nil:
		return fmt.Sprintf("curl -o kuberow %s && chmod +x kuberow    # %s", link, binary[1])
	case escaped != name:
		return fmt.Sprintf(`curl -o "%s" %s`, unsafeInShell.ReplaceAllString(name, "_"), link)
	}
	return "curl -O " + link
}
