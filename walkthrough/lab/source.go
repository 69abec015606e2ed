package lab

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	gopath "path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-git/go-git/v5"
	"github.com/go-git/go-git/v5/plumbing/object"
	"github.com/go-git/go-git/v5/storage/memory"
	"sigs.k8s.io/yaml"

	"kuberow/internal/textfile"
	"kuberow/walkthrough/internal/escape"
	"kuberow/walkthrough/labs"
	"kuberow/walkthrough/play"
)

// A lab comes from this binary, from a folder or from a Git repository. It is read whole, and only regular files of it: a link in a
// stranger's repository must not bring a file of the student's into the cluster, from where it would be handed in.

// Lab is one lab as its teacher wrote it.
type Lab struct {
	Name  string
	files map[string][]byte
	spec
}

// spec is lab.yaml.
type spec struct {
	Members int        `json:"members"` // of the cluster; 0 for a server that is alone
	Names   play.Names `json:"names"`
	Right   []string   `json:"right"`
	Wrong   []wrong    `json:"wrong"`
}

// wrong are lines that fail exactly the criteria of Red.
type wrong struct {
	Type string   `json:"type"`
	Red  []string `json:"red"`
}

const (
	maxFiles = 1000
	maxBytes = 16 << 20
)

// Open reads a lab: one that kuberow brings along, by its name, else a folder or the URL of a repository.
func Open(ctx context.Context, from string) (*Lab, error) {
	if builtin, err := fs.Sub(labs.Files, from); err == nil && fs.ValidPath(from) && from != "." {
		if l, err := read(from, builtin, false); err == nil {
			return l, nil
		}
	}
	if strings.HasSuffix(from, ".zip") && !strings.Contains(from, "://") {
		return unzip(from)
	}
	if info, err := os.Stat(from); err == nil && info.IsDir() {
		folder, err := filepath.Abs(from)
		if err != nil {
			return nil, fmt.Errorf("find the folder %s: %w", from, err)
		}
		return read(filepath.Base(folder), os.DirFS(folder), false)
	}
	if strings.Contains(from, "://") || strings.HasPrefix(from, "git@") || strings.HasSuffix(from, ".git") {
		return clone(ctx, from)
	}
	return nil, fmt.Errorf("lab %s not found; specify a built-in lab (%s), a folder, a zip file, or the URL of a Git repository", from, strings.Join(Names(), ", "))
}

// Names are those that kuberow brings along.
func Names() (names []string) {
	entries, _ := labs.Files.ReadDir(".") // embedded: it is there
	for _, e := range entries {
		names = append(names, e.Name())
	}
	return names
}

// List prints the labs that kuberow brings along, each with the first lines of its task.
func List(out io.Writer) error {
	for _, name := range Names() {
		l, err := Open(context.Background(), name)
		if err != nil {
			return err
		}
		title, about := l.title()
		fmt.Fprintf(out, "%-10s %s. %s\n", name, title, about)
	}
	fmt.Fprintln(out, "\nTo start a lab: kuberow lab start NAME")
	return nil
}

// title is the heading of task.md, and the line below it.
func (l *Lab) title() (title, about string) {
	lines := slices.DeleteFunc(strings.Split(string(l.files["task.md"]), "\n"), func(line string) bool { return strings.TrimSpace(line) == "" })
	if len(lines) < 2 {
		return l.Name, ""
	}
	return strings.TrimPrefix(lines[0], "# "), lines[1]
}

func read(name string, folder fs.FS, zipped bool) (*Lab, error) {
	l := &Lab{Name: name, files: map[string][]byte{}}
	err := fs.WalkDir(folder, ".", func(file string, d fs.DirEntry, err error) error {
		if err == nil && d.IsDir() && strings.HasPrefix(d.Name(), ".") && file != "." {
			return fs.SkipDir
		}
		if err != nil || !d.Type().IsRegular() {
			return err
		}
		f, err := folder.Open(file)
		if err != nil {
			return err
		}
		defer f.Close()
		return l.add(file, f)
	})
	if err != nil {
		return nil, fmt.Errorf("read the lab %s: %w", name, err)
	}
	return l, l.load(zipped && l.files["grade.sql"] == nil)
}

// unzip reads a zip file, in which the lab may be a folder.
func unzip(path string) (*Lab, error) {
	z, err := zip.OpenReader(path)
	if err != nil {
		return nil, fmt.Errorf("open the lab %s: %w", path, err)
	}
	defer z.Close()
	name := strings.TrimSuffix(filepath.Base(path), ".zip")
	if inner, err := fs.Glob(z, "*/task.md"); err == nil && len(inner) == 1 {
		folder, err := fs.Sub(z, gopath.Dir(inner[0]))
		if err != nil {
			return nil, fmt.Errorf("open the lab %s: %w", path, err)
		}
		return read(gopath.Dir(inner[0]), folder, true)
	}
	return read(name, z, true)
}

// clone reads the newest commit of a repository, which never touches the disk.
func clone(ctx context.Context, url string) (*Lab, error) {
	doing := "fetch the lab " + url
	repository, err := git.CloneContext(ctx, memory.NewStorage(), nil, &git.CloneOptions{URL: url, Depth: 1, SingleBranch: true, Tags: git.NoTags})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	head, err := repository.Head()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	commit, err := repository.CommitObject(head.Hash())
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	files, err := commit.Files()
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	l := &Lab{Name: strings.TrimSuffix(gopath.Base(strings.TrimSuffix(filepath.ToSlash(url), "/")), ".git"), files: map[string][]byte{}}
	err = files.ForEach(func(f *object.File) error {
		if !f.Mode.IsRegular() || !fs.ValidPath(f.Name) {
			return nil
		}
		r, err := f.Reader()
		if err != nil {
			return err
		}
		defer r.Close()
		return l.add(f.Name, r)
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", doing, err)
	}
	return l, l.load(false)
}

// add takes a file, as long as the lab is no larger than one can be.
func (l *Lab) add(name string, r io.Reader) error {
	text, err := io.ReadAll(io.LimitReader(r, maxBytes+1))
	if err != nil {
		return err
	}
	size := len(text)
	for _, f := range l.files {
		size += len(f)
	}
	if size > maxBytes || len(l.files) == maxFiles {
		return fmt.Errorf("a lab is limited to %d files and %d MB; check that this is the right folder", maxFiles, maxBytes>>20)
	}
	l.files[name] = text
	return nil
}

// textFiles must be text. Other files, such as images, need not be.
var textFiles = []string{"task.md", "lab.yaml", "setup.txt", "setup.yaml", "grade.sql"}

// load decodes and parses the files. Earlier releases packed labs in any encoding, and a student
// cannot repair one, so in a packed lab a file that cannot be decoded is used as it is.
func (l *Lab) load(packed bool) error {
	if escape.Text(l.Name) != l.Name {
		return fmt.Errorf("invalid lab name %q: it contains a control character", l.Name)
	}
	for _, name := range slices.Sorted(maps.Keys(l.files)) {
		text, err := textfile.Decode(l.Name+"/"+name, l.files[name])
		switch {
		case err != nil && !packed && slices.Contains(textFiles, name):
			return err
		case err != nil:
			continue
		case name == "task.md" || name == "setup.txt":
			text = textfile.TrimLines(text)
		}
		l.files[name] = append([]byte{}, text...) // nil means that the file is missing
	}
	return l.parse()
}

func (l *Lab) parse() error {
	if l.files["task.md"] == nil {
		return fmt.Errorf("%s is not a lab: task.md is missing", l.Name)
	}
	if err := yaml.UnmarshalStrict(l.files["lab.yaml"], &l.spec); err != nil {
		return fmt.Errorf("read lab.yaml of %s: %w", l.Name, err)
	}
	return nil
}

// file is one that a command cannot do without.
func (l *Lab) file(name string) (string, error) {
	text := l.files[name]
	if text == nil {
		return "", errors.New(l.Name + " has no " + name + "; use the teacher's copy, because a packed lab omits it")
	}
	return string(text), nil
}
