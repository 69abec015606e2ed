package manifests

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/classroom/internal/lms"
)

// A Submission locates one student's files.
type Submission struct {
	Student  string
	Uploader lms.Uploader
	// Paths are files, folders or archives, and may lead into an archive. They are bytes because JSON, in which they
	// reach another process, would alter a name that is not UTF-8.
	Paths [][]byte

	Earlier []string // the sources of the attempts that it supersedes
	Refused string   // why it cannot be graded
}

// Source returns the path under which the submission is reported.
func (s Submission) Source() string { return string(s.Paths[0]) }

// One returns the submission that consists of everything at a path.
func One(from string) Submission {
	from = filepath.Clean(from)
	absolute, _ := filepath.Abs(from) // only for the name of a folder such as "."
	dir, name := filepath.Split(cmp.Or(absolute, from))
	// GitHub Classroom clones to ASSIGNMENT-submissions/ASSIGNMENT-LOGIN.
	if assignment, ok := strings.CutSuffix(filepath.Base(dir), "-submissions"); ok {
		name = strings.TrimPrefix(name, assignment+"-")
	}
	uploader := lms.UploaderOf(name)
	student := cmp.Or(uploader.Name, archive.TrimExtension(name))
	return Submission{Student: student, Uploader: uploader, Paths: [][]byte{[]byte(filepath.ToSlash(from))}}
}

// Containing is One, except that for a file of an LMS's download, it adds the other files of the same attempt.
func Containing(ctx context.Context, from, tempDir string) (Submission, error) {
	one := One(from)
	if one.Uploader.ID == "" {
		return one, nil
	}
	l, err := list(ctx, path.Dir(one.Source()), tempDir)
	if err != nil {
		return one, err
	}
	students, _ := l.divide()
	if i := indexOfAttempt(students, one); i >= 0 {
		return students[i], nil
	}
	return one, nil
}

// maxWrappers is how many folders or archives with nothing else in them may surround a class.
const maxWrappers = 3

// A Roster knows the students of a class. The zero value knows none.
type Roster struct {
	Gradebook *lms.Gradebook
	IsClass   bool // the teacher says that the path holds several students
}

// Matches returns the number of students who have one of the submissions.
func (r Roster) Matches(submissions ...Submission) int {
	if r.Gradebook == nil {
		return 0
	}
	var scores []lms.Score
	for _, s := range submissions {
		isClone := s.Uploader.ID == ""
		scores = append(scores, lms.Score{Student: s.Student, File: s.Source(), Uploader: s.Uploader, Clone: isClone})
	}
	return r.Gradebook.Matches(scores)
}

// isClass reports whether the folders of a listing are named after students. One student's repository can have
// a folder with a classmate's login, such as app, so a single match counts only if nothing else is there.
func (r Roster) isClass(l listing, folders []Submission) bool {
	matches := r.Matches(folders...)
	return matches > 1 || matches == 1 && len(l.entries) == 1 && !l.clone
}

// Find returns the submissions at a path, and the paths that belong to no student. A folder whose subfolders match
// the roster is a class, unless it matches a student itself.
func (r Roster) Find(ctx context.Context, from, tempDir string) (found []Submission, others []string, err error) {
	whole := One(from)
	if found, err = inGradescopeExport(ctx, whole, tempDir); found != nil || err != nil {
		return found, nil, err
	}
	mayBeClass := whole.Uploader.ID == "" && r.Matches(whole) == 0
	dir := whole.Source()
	for range maxWrappers + 1 {
		l, err := list(ctx, dir, tempDir)
		if err != nil {
			return nil, nil, err
		}
		found, others = l.divide()
		if l.isGradescopeExport() {
			found, err = withSubmitters(ctx, dir, tempDir, found)
			isMetadata := func(file string) bool { return path.Base(file) == lms.GradescopeMetadata }
			return found, slices.DeleteFunc(others, isMetadata), err
		}
		found = latestAttempts(found)
		if mayBeClass && r.isClass(l, found) || r.IsClass && len(found) > 1 {
			return found, others, nil
		}
		if whole.Uploader.ID != "" || l.isRepository() || len(found) == 0 {
			break
		}
		dir = found[0].Source()
		if len(found) > 1 || found[0].Uploader.ID != "" || l.entries[path.Base(dir)].clone {
			return found, others, nil
		}
	}
	return []Submission{whole}, nil, nil
}

// A listing is the top level of a folder or archive.
type listing struct {
	dir     string
	entries map[string]entry
	clone   bool
}

type entry struct {
	container bool // a folder or an archive
	clone     bool // it has .git
	project   bool // it has a README or .gitignore
	link      bool
}

var (
	projectFile    = lazyregexp.New(`(?i)^(readme(\..*)?|\.gitignore)$`)
	repositoryPart = lazyregexp.New(`(?i)\.ya?ml$|^(dockerfile|kustomization|(task|part)[-_ ]?\d+|` +
		`k8s|kube|kubernetes|manifests?|base|overlays|deploy|deployments?|services?|src|app|frontend|backend)$`)
)

// isRepository tells one student's work from a class, starting with the surest signs.
func (l listing) isRepository() bool {
	var uploads, clones, projects int
	var hasPart, hasProjectFile bool
	for name, e := range l.entries {
		if lms.UploaderOf(name).ID != "" {
			uploads++
		}
		if e.clone {
			clones++
		}
		if e.project {
			projects++
		}
		hasPart = hasPart || repositoryPart().MatchString(name)
		hasProjectFile = hasProjectFile || projectFile().MatchString(name)
	}
	switch {
	case l.clone:
		return true
	case clones > 1 || uploads > len(l.entries)/2:
		return false
	case hasPart:
		return true
	}
	mostlyProjects := projects > 2 && projects > len(l.entries)/2
	return hasProjectFile && !mostlyProjects
}

// divide gives each folder or archive to a student. The files of one attempt in an LMS stay together.
func (l listing) divide() (students []Submission, others []string) {
	for _, name := range slices.Sorted(maps.Keys(l.entries)) {
		e := l.entries[name]
		s := One(path.Join(l.dir, name))
		if e.clone { // a repository's name can look like an upload's
			s.Uploader = lms.Uploader{}
		} else if e.container && !e.project { // only with the slash is a folder of ILIAS recognized
			s.Uploader = lms.UploaderOf(name + "/")
			s.Student = cmp.Or(s.Uploader.Name, s.Student)
		}
		anonymousFile := !e.container && s.Uploader.ID == ""
		if e.link || anonymousFile || strings.HasPrefix(name, ".") {
			others = append(others, s.Source())
		} else if i := indexOfAttempt(students, s); i >= 0 && lms.UploaderOf(name).ID != "" {
			students[i].Paths = append(students[i].Paths, s.Paths...)
		} else {
			students = append(students, s)
		}
	}
	return students, others
}

func indexOfAttempt(students []Submission, one Submission) int {
	u := one.Uploader
	attempt := lms.AttemptOf(path.Base(one.Source()))
	return slices.IndexFunc(students, func(s Submission) bool {
		sameAccount := u.ID != "" && s.Uploader.ID == u.ID && s.Uploader.Name == u.Name
		return sameAccount && lms.AttemptOf(path.Base(s.Source())) == attempt
	})
}

// add records a path below the listing's folder. That of a folder ends with a slash.
func (l *listing) add(inner string) {
	name, rest, isDir := strings.Cut(inner, "/")
	l.clone = l.clone || name == ".git"
	if ignored(name) {
		return
	}
	child, _, _ := strings.Cut(rest, "/")
	e := l.entries[name]
	e.container = isDir || archive.HasExtension(name)
	e.clone = e.clone || child == ".git"
	e.project = e.project || projectFile().MatchString(child)
	l.entries[name] = e
}

// list reads only names, so that its memory does not depend on what the students submitted.
func list(ctx context.Context, dir, tempDir string) (listing, error) {
	l := listing{dir: dir, entries: map[string]entry{}}
	if info, err := os.Stat(dir); err == nil && info.IsDir() {
		err := l.addDirectory()
		return l, err
	}
	w := newWalker(tempDir)
	w.Select = func(e archive.Entry) bool {
		if inner, ok := strings.CutPrefix(e.Path, dir+"/"); ok && filepath.IsLocal(inner) {
			l.add(inner)
		}
		return archive.Within(dir, e.Path)
	}
	w.Visit = func(archive.File) error { return nil }
	w.Skip = func(e archive.Entry, reason error) { // a partial list would report students as missing
		if !errors.Is(reason, archive.ErrEmpty) {
			w.Stop(fmt.Errorf("%s: %w; download it again, or unpack it and pass the folder", e.Path, reason))
		}
	}
	err := w.Path(ctx, archive.ExistingPart(dir))
	return l, err
}

func (l *listing) addDirectory() error {
	entries, err := os.ReadDir(l.dir)
	for _, e := range entries {
		switch {
		case e.IsDir():
			l.add(e.Name() + "/")
			children, _ := os.ReadDir(filepath.Join(l.dir, e.Name())) // Read reports a failure for that student
			for _, child := range children {
				l.add(e.Name() + "/" + child.Name())
			}
		case e.Type().IsRegular():
			l.add(e.Name())
		default:
			l.entries[e.Name()] = entry{link: true}
		}
	}
	return err
}
