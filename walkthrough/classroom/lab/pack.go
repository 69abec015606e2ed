package lab

import (
	"archive/zip"
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"slices"
	"time"

	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/manifestgrade"
)

// Pack writes the zip file that is handed out.
func (l *Lab) Pack() (name string, err error) {
	packed, err := l.zip()
	if err != nil {
		return "", err
	}
	name = l.Name + ".zip"
	return name, writeNew(name, packed)
}

// Packed returns the contents of the zip file that Pack writes.
func (l *Lab) Packed() ([]byte, error) { return l.zip() }

// Title returns the heading of the task.
func (l *Lab) Title() string {
	title, _ := l.title()
	return title
}

// Contents lists the files that Pack hands out, and those that it omits.
func (l *Lab) Contents() (included, omitted []string) {
	files := l.studentFiles()
	for _, name := range l.filesIn("") {
		switch {
		case files[name] != nil:
			included = append(included, name)
		case name == "lab.yaml" && l.criteria != nil:
			const text = "lab.yaml (without answers, and with %d of %d criteria)"
			included = append(included, fmt.Sprintf(text, len(l.checkCriteria()), len(l.criteria)))
		case name == "lab.yaml":
			included = append(included, "lab.yaml (without answers)")
		case name == "grade.sql" && l.Check && l.files["check.sql"] == nil:
			included = append(included, "grade.sql (as check.sql)")
		default:
			omitted = append(omitted, name)
		}
	}
	return included, omitted
}

// studentFiles are handed out unchanged. Any other file may contain answers.
func (l *Lab) studentFiles() map[string][]byte {
	files := map[string][]byte{"check.sql": l.checkQuery()}
	for _, name := range append(l.starterFiles(), "task.md", "setup.txt", "setup.yaml") {
		files[name] = l.files[name]
	}
	maps.DeleteFunc(files, func(_ string, data []byte) bool { return data == nil })
	return files
}

// studentSpec is lab.yaml without the answers, and without the queries that only they use.
func (l *Lab) studentSpec() map[string]any {
	text := string(bytes.Join(slices.Collect(maps.Values(l.studentFiles())), []byte("\n")))
	var steps []manifestgrade.Step
	if l.OffersCheck() { // only a check runs them
		steps = l.Steps
	}
	visible := l.checkCriteria()
	names := map[string]any{}
	for word, source := range l.Names {
		if source.Query == "" { // one word's choice depends on the others' lists
			names[word] = source.OneOf
		} else if has(text, word) || (steps != nil || visible != nil) && !l.isPrivateName(word) {
			names[word] = source.Query
		}
	}
	spec := map[string]any{"members": l.Members, "names": names}
	if l.PodSimulation != "" {
		spec["podSimulation"] = l.PodSimulation
	}
	if l.SystemPods {
		spec["systemPods"] = true
	}
	if l.Nodes > 0 {
		spec["nodes"] = l.Nodes
	}
	if len(l.Images) > 0 {
		spec["images"] = l.Images
	}
	if visible != nil {
		maps.Copy(spec, map[string]any{"criteria": visible, "check": true, "handout": true})
	}
	if l.Manifests {
		maps.Copy(spec, map[string]any{"manifests": true, "folder": l.Folder, "namespace": l.Namespace, "steps": steps})
	}
	if l.Parts != nil {
		spec["parts"] = l.Parts
	}
	if l.hasChart() {
		maps.Copy(spec, map[string]any{"chart": l.Chart, "release": l.Release})
	}
	return spec
}

// isPrivateName reports whether only criteria that students do not get use a name.
func (l *Lab) isPrivateName(word string) bool {
	isUsed := slices.ContainsFunc(l.Steps, func(s manifestgrade.Step) bool { return has(s.Run, word) })
	for _, source := range l.Names {
		isUsed = isUsed || has(source.Query, word)
	}
	return !isUsed && !mentions(l.checkCriteria(), word) && mentions(l.criteria, word)
}

// Digest identifies what students get of a lab, whether it is packed or not. If the teacher's copy grades with more
// than that, a plus sign and a digest of the rest follow.
func (l *Lab) Digest() string {
	spec, _ := yaml.Marshal(l.studentSpec()) // it was read from YAML
	digest := digestOf(spec, l.studentFiles())
	if l.gradesMoreThanCheck() {
		digest += "+" + digestOf(l.files["lab.yaml"], l.files["grade.sql"])
	}
	return digest
}

func digestOf(parts ...any) string {
	return fmt.Sprintf("%.6x", sha256.Sum256(fmt.Appendf(nil, "%q", parts))) // fmt sorts the keys of a map
}

// packDate is fixed, so that packing a lab again gives the same file.
var packDate = time.Date(2026, time.January, 1, 0, 0, 0, 0, time.UTC)

func (l *Lab) zip() (_ []byte, err error) {
	files := l.studentFiles()
	spec := l.studentSpec()
	if points := l.hiddenPoints(); points > 0 && l.OffersCheck() { // not in the digest, since it changes no result
		spec["hiddenPoints"] = points
	}
	if files["lab.yaml"], err = yaml.Marshal(spec); err != nil {
		return nil, fmt.Errorf("write lab.yaml for students: %w", err)
	}
	var packed bytes.Buffer
	z := zip.NewWriter(&packed)
	for _, name := range slices.Sorted(maps.Keys(files)) {
		// The folder keeps the lab's name if the zip file is renamed.
		w, err := z.CreateHeader(&zip.FileHeader{Name: l.Name + "/" + name, Method: zip.Deflate, Modified: packDate})
		if err != nil {
			return nil, err
		}
		if _, err := w.Write(files[name]); err != nil {
			return nil, err
		}
	}
	err = z.Close()
	return packed.Bytes(), err
}

// writeNew writes a file that must not exist yet.
func writeNew(path string, data []byte) error {
	f, err := os.OpenFile(path, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return existsError(path)
	}
	if err != nil {
		return err
	}
	_, err = f.Write(data)
	if err := errors.Join(err, f.Close()); err != nil {
		return errors.Join(err, os.Remove(path))
	}
	return nil
}

func existsError(path string) error {
	return fmt.Errorf("%s already exists; move or delete it first", path)
}
