package lab

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/textfile"
	"kuberow/internal/base/yamllimit"
	"kuberow/internal/model/imagemodel"
	"kuberow/server"
	"kuberow/walkthrough/classroom/internal/criteria"
	"kuberow/walkthrough/classroom/internal/folder"
	"kuberow/walkthrough/classroom/manifestgrade"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/submission"
	"kuberow/walkthrough/labs"
)

// Lab is one lab as its teacher wrote it.
type Lab struct {
	Name  string
	files map[string][]byte
	spec

	criteria []criteria.Criterion // parsed from Criteria
	checking bool                 // it grades with only what students get

	rubric     *submission.Rubric // replaces the files, for a lesson or drill
	from       string             // the source; empty for a built-in lab
	restricted bool               // its commands and its cluster must not affect the host
}

// spec is lab.yaml.
type spec struct {
	Members int        `json:"members"` // of the cluster; 0 for a server that is alone
	Names   play.Names `json:"names"`
	Right   []string   `json:"right"`
	Wrong   []wrong    `json:"wrong"`

	PodSimulation string `json:"podSimulation"` // full or ready; empty means full
	SystemPods    bool   `json:"systemPods"`
	Nodes         int    `json:"nodes"` // 0 means three
	Check         bool   `json:"check"` // students get the criteria that are not hidden, and grade.sql

	Criteria any  `json:"criteria"`
	Handout  bool `json:"handout"` // Pack wrote this file, so its criteria may be incomplete

	HiddenPoints float64 `json:"hiddenPoints"` // that the check omits; Pack writes it for hidden criteria

	Images imagemodel.Descriptions `json:"images"`

	PracticeMinutes int `json:"practiceMinutes"` // the time for a practice exam; 0 for any other lab

	Manifests bool                 `json:"manifests"` // the answer is a set of manifests; the fields below require that
	Folder    string               `json:"folder"`    // the part of a repository that counts
	Namespace string               `json:"namespace"` // of the objects that name none
	Steps     []manifestgrade.Step `json:"steps"`
	Parts     []manifestgrade.Part `json:"parts"`
	Chart     string               `json:"chart"` // the folder of the chart that is graded in place of plain manifests
	Release   string               `json:"release"`
}

// maxNodes leaves room for a few DaemonSets within manifestgrade.MaxPods.
const maxNodes = 50

// wrong are lines that fail exactly the criteria of Red.
type wrong struct {
	Type string   `json:"type"`
	Red  []string `json:"red"`
}

// Open reads a built-in lab by its name, or else a folder, an archive or a Git repository.
// ./X is always a path.
func Open(ctx context.Context, from string) (*Lab, error) {
	if !slices.Contains(Names(), from) {
		return OpenSource(ctx, from)
	}
	if holdsLab(ctx, from) {
		return nil, AmbiguousName(from)
	}
	return OpenBuiltIn(from)
}

// AmbiguousName is the error for a built-in name that is also the path of an exercise.
func AmbiguousName(name string) error {
	return fmt.Errorf("%s is both a built-in name and a path that holds an exercise; "+
		"write ./%[1]s for the path, or move it elsewhere to use the built-in exercise", name)
}

// OpenSource reads a folder, an archive or a Git repository, even if a built-in lab has its name.
func OpenSource(ctx context.Context, from string) (*Lab, error) {
	folder, err := archive.Open(ctx, from, "task.md")
	if errors.Is(err, archive.ErrNotFound) {
		return nil, fmt.Errorf(
			"lab %s not found; specify a built-in lab (%s), a folder, an archive, or the URL of a Git repository",
			archive.Redact(from), strings.Join(Names(), ", "))
	}
	if errors.Is(err, archive.ErrTooLarge) {
		return nil, fmt.Errorf("read the lab %s: %w; check that this is the right folder", archive.Redact(from), err)
	}
	if err != nil {
		return nil, fmt.Errorf("read the lab %s: %w", archive.Redact(from), err)
	}
	l := &Lab{Name: folder.Name, files: folder.Files, from: from}
	return l, l.load(folder.Archived && l.files["grade.sql"] == nil)
}

// OpenBuiltIn reads a built-in lab, even if a path has its name.
func OpenBuiltIn(name string) (*Lab, error) {
	files, err := fs.Sub(labs.Files, name)
	if err != nil || !slices.Contains(Names(), name) {
		return nil, fmt.Errorf("lab %s not found; see kuberow lab list", name)
	}
	return read(name, files, false)
}

func holdsLab(ctx context.Context, path string) bool {
	if exists(filepath.Join(path, "task.md")) { // even if the rest cannot be read
		return true
	}
	folder, err := archive.Open(ctx, path, "task.md")
	return err == nil && folder.Files["task.md"] != nil && folder.Files["lab.yaml"] != nil
}

// RestrictScenario confines a lab to its own cluster and directory if its files hold a Killercoda scenario.
// It reports whether they do.
func (l *Lab) RestrictScenario() bool {
	l.restricted = folder.HasScenario(l.files) || folder.HidesScenario(l.from)
	return l.restricted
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
	width := 0
	for _, name := range Names() {
		width = max(width, len(name)+1)
	}
	for _, name := range Names() {
		l, err := OpenBuiltIn(name)
		if err != nil {
			return err
		}
		title, about := l.title()
		fmt.Fprintf(out, "%-*s %s\n%-*s %s\n", width, name, title, width, "", about)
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

func read(name string, fsys fs.FS, packed bool) (*Lab, error) {
	folder, err := archive.ReadFS(name, fsys)
	if err != nil {
		return nil, fmt.Errorf("read the lab %s: %w", name, err)
	}
	l := &Lab{Name: name, files: folder.Files}
	return l, l.load(packed)
}

// textFiles must be text. Other files, such as images, need not be.
var textFiles = []string{"task.md", "lab.yaml", "setup.txt", "setup.yaml", "grade.sql", "check.sql"}

// load decodes and parses the files. Earlier releases packed labs in any encoding, and a student
// cannot repair one, so in a packed lab a file that cannot be decoded is used as it is.
func (l *Lab) load(packed bool) error {
	if screen.Escape(l.Name) != l.Name {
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
	if err := yamllimit.UnmarshalStrict(l.files["lab.yaml"], &l.spec); err != nil {
		return fmt.Errorf("read lab.yaml of %s: %w", l.Name, textfile.ExplainSpaces(err, l.files["lab.yaml"]))
	}
	if mode := l.PodSimulation; mode != "" && mode != server.SimulateFull && mode != server.SimulateReady {
		return fmt.Errorf("read lab.yaml of %s: podSimulation must be full or ready, not %q", l.Name, mode)
	}
	if l.HiddenPoints < 0 {
		return fmt.Errorf("read lab.yaml of %s: hiddenPoints cannot be negative", l.Name)
	}
	if l.Nodes < 0 || l.Nodes > maxNodes {
		return fmt.Errorf("read lab.yaml of %s: nodes must be between 1 and %d", l.Name, maxNodes)
	}
	if err := errors.Join(l.parseCriteria(), l.checkPracticeFormat(), l.checkManifestSettings(), l.checkImages()); err != nil {
		return fmt.Errorf("read lab.yaml of %s: %w", l.Name, err)
	}
	return nil
}
