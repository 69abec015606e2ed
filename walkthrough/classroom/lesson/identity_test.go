package lesson

import (
	"io/fs"
	"maps"
	"math/rand/v2"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/lessons"
)

// draft is a lesson's files while a test edits them.
type draft struct {
	name   string
	readme string
	spec   map[string]any // lesson.yaml
	files  map[string][]byte
	random *rand.Rand
}

func newDraft(t *testing.T, name string, fsys fs.FS, seed uint64) *draft {
	t.Helper()
	folder, err := archive.ReadFS(name, fsys)
	must(t, err)
	d := &draft{name: name, files: folder.Files, random: rand.New(rand.NewPCG(seed, 0))}
	d.readme = string(d.files["README.md"])
	must(t, yaml.Unmarshal(d.files["lesson.yaml"], &d.spec))
	delete(d.files, "README.md")
	delete(d.files, "lesson.yaml")
	return d
}

func builtInDraft(t *testing.T, name string, seed uint64) *draft {
	t.Helper()
	fsys, err := fs.Sub(lessons.Files, name)
	must(t, err)
	return newDraft(t, name, fsys, seed)
}

// lesson parses the draft. Its lesson.yaml has lost its comments and its layout.
func (d *draft) lesson(t *testing.T) *Lesson {
	t.Helper()
	spec, err := yaml.Marshal(d.spec)
	must(t, err)
	files := maps.Clone(d.files)
	files["README.md"] = []byte(d.readme)
	files["lesson.yaml"] = spec
	l, err := fromFolder(&archive.Folder{Name: d.name, Files: files})
	must(t, err)
	return l
}

var lowercase = regexp.MustCompile(`[a-z]`)

// typo doubles one letter, if the text has any.
func (d *draft) typo(text string) string {
	letters := lowercase.FindAllStringIndex(text, -1)
	if letters == nil {
		return text
	}
	at := letters[d.random.IntN(len(letters))][0]
	return text[:at+1] + text[at:]
}

// typos puts a typo into every string of a YAML value.
func (d *draft) typos(value any) any {
	switch value := value.(type) {
	case string:
		return d.typo(value)
	case []any:
		for i := range value {
			value[i] = d.typos(value[i])
		}
	}
	return value
}

// entries returns the items of checks or wrong.
func (d *draft) entries(field string) (all []map[string]any) {
	for _, entry := range d.spec[field].([]any) {
		all = append(all, entry.(map[string]any))
	}
	return all
}

// reword changes all of the prose: every line of text and of sample output, and every field that only explains.
func (d *draft) reword() *draft {
	d.rewordReadme()
	for _, field := range []string{"solve", "solution", "debrief", "can"} {
		d.spec[field] = d.typos(d.spec[field])
	}
	facts := map[any]any{}
	for _, c := range d.entries("checks") {
		c["hints"] = d.typos(c["hints"])
		c["sees"] = "SELECT 'Reworded.'"
		old := c["fact"]
		c["fact"] = d.typos(old)
		facts[old] = c["fact"]
	}
	for _, w := range d.entries("wrong") {
		w["type"] = d.typos(w["type"])
		if list, ok := w["red"].([]any); ok {
			for i, fact := range list {
				list[i] = facts[fact]
			}
		} else {
			w["red"] = facts[w["red"]]
		}
	}
	return d
}

func (d *draft) rewordReadme() {
	var text strings.Builder
	command := "" // so far, while its quotes are open
	for line := range strings.Lines(d.readme) {
		isMarkup := strings.HasPrefix(line, "```") || line == "## Guess\n" || line == "## Try it\n" ||
			line == sameStepMark
		switch {
		case command != "" || strings.HasPrefix(line, "$ "):
			command += line
			if !incomplete(command) {
				command = ""
			}
		case !isMarkup:
			line = d.typo(line)
		}
		text.WriteString(line)
	}
	d.readme = text.String() + "\nOne more paragraph.\n"
}

// editStep replaces one of the matches of a pattern in the guided steps.
func (d *draft) editStep(pattern, replacement string) {
	start := strings.Index(d.readme, "\n## Try it\n")
	matches := regexp.MustCompile(pattern).FindAllStringIndex(d.readme[start:], -1)
	match := matches[d.random.IntN(len(matches))]
	d.readme = d.readme[:start+match[0]] + replacement + d.readme[start+match[1]:]
}

// editCheck appends to a field of one check.
func (d *draft) editCheck(field, text string) {
	checks := d.entries("checks")
	c := checks[d.random.IntN(len(checks))]
	old, _ := c[field].(string)
	c[field] = old + text
}

// exerciseEdits each change what saved work depends on, in any lesson.
var exerciseEdits = map[string]func(*draft){
	"version":    func(d *draft) { d.spec["version"] = 1 },
	"members":    func(d *draft) { d.spec["members"] = 7 },
	"systemPods": func(d *draft) { d.spec["systemPods"] = d.spec["systemPods"] != true },
	"names":      func(d *draft) { d.spec["names"] = map[string]any{"other": []string{"word"}} },
	"podSimulation": func(d *draft) {
		if d.spec["podSimulation"] == "full" {
			d.spec["podSimulation"] = "ready"
		} else {
			d.spec["podSimulation"] = "full"
		}
	},
	"setup": func(d *draft) {
		setup, _ := d.spec["setup"].([]any)
		d.spec["setup"] = slices.Insert(setup, d.random.IntN(len(setup)+1), any("kubectl create configmap other"))
	},
	"starter file": func(d *draft) {
		names := append(slices.Sorted(maps.Keys(d.files)), "new.txt")
		name := names[d.random.IntN(len(names))]
		d.files[name] = append(d.files[name], '#')
	},
	"command":     func(d *draft) { d.editStep(`(?m)^\$ `, "$ other") },
	"new command": func(d *draft) { d.editStep("```console\n", "```console\n$ kubectl get pods\n") },
	"new step":    func(d *draft) { d.editStep("```console\n", "```console\n$ kubectl get pods\n```\n```console\n") },
	"sql":         func(d *draft) { d.editCheck("sql", " LIMIT 0") },
	"run":         func(d *draft) { d.editCheck("run", " --help") },
	"checks": func(d *draft) {
		checks := d.spec["checks"].([]any)
		d.spec["checks"] = append(checks, checks[d.random.IntN(len(checks))])
	},
}

func TestIdentityOfBuiltInLessons(t *testing.T) {
	all, err := All()
	must(t, err)
	for _, original := range all {
		saved := savedAttempt{Identity: original.identity, Checksum: original.checksum}
		for seed := range uint64(3) {
			reworded := builtInDraft(t, original.Name, seed).reword().lesson(t)
			if reworded.checksum == original.checksum || reworded.Title == original.Title {
				t.Fatalf("%s, seed %d: the prose was not edited", original.Name, seed)
			}
			if !reworded.sameExercise(original) || reworded.changedSince(saved) {
				t.Errorf("%s, seed %d: editing the prose changed the identity", original.Name, seed)
			}
			for name, edit := range exerciseEdits {
				d := builtInDraft(t, original.Name, seed)
				edit(d)
				edited := d.lesson(t)
				if edited.sameExercise(original) || !edited.changedSince(saved) {
					t.Errorf("%s, seed %d: editing %s kept the identity", original.Name, seed, name)
				}
			}
		}
	}
}

const (
	sampleReadme = "# 1. Sample\n\nWhy?\n\n## Guess\n\nWell?\n\n## Try it\n\n" +
		"```console\n$ kubectl get a\n$ kubectl get b\n```\n\n```console\n$ kubectl get c\n```\n"
	sampleSpec = `
names: {heron: [otter, raven], newest: SELECT 1}
setup: [kubectl create cm a, kubectl create cm b]
checks: [{fact: f, hints: [h], run: ls, output: ok}, {fact: g, hints: [h], sql: SELECT 2}]
solve: [a, b]
wrong: [{type: c, red: f}]
debrief: Done.`
)

// sampleLesson returns a small lesson, after replacing a text in its files and their names.
func sampleLesson(t *testing.T, replacements ...string) *Lesson {
	t.Helper()
	replace := strings.NewReplacer(replacements...).Replace
	files := map[string][]byte{}
	for name, text := range map[string]string{"README.md": sampleReadme, "lesson.yaml": sampleSpec, "é.txt": "\xff"} {
		files[replace(name)] = []byte(replace(text))
	}
	l, err := fromFolder(&archive.Folder{Name: "sample", Files: files})
	must(t, err)
	return l
}

// smallEdits are replacements in the sample lesson that not every built-in lesson has a place for.
var smallEdits = map[string][]string{
	"fails":             {"output: ok", "output: ok, fails: true"},
	"output":            {"output: ok", "output: 'ok '"},
	"order of checks":   {"run: ls, output: ok", "sql: SELECT 2", "sql: SELECT 2", "run: ls, output: ok"},
	"order of setup":    {"cm a", "cm b", "cm b", "cm a"},
	"order of commands": {"get a", "get b", "get b", "get a"},
	"grouping of steps": {"$ kubectl get b\n", "", "$ kubectl get c\n", "$ kubectl get b\n$ kubectl get c\n"},
	"expected failure":  {"get a", "get a # fails"},
	"choices of a name": {"raven", "ibex"},
	"query of a name":   {"SELECT 1", "SELECT 3"},
	"name of a file":    {"é.txt", "è.txt"},
	"binary file":       {"\xff", "\xfe"},
}

func TestSmallEditsChangeIdentity(t *testing.T) {
	original := sampleLesson(t)
	for name, replacements := range smallEdits {
		if sampleLesson(t, replacements...).sameExercise(original) {
			t.Errorf("editing %s kept the identity", name)
		}
	}
}

func TestEveryFieldIsProseOrIdentity(t *testing.T) {
	prose := []string{"solve", "solution", "wrong", "debrief", "can", "fact", "sees", "hints"}
	for _, fields := range []reflect.Type{reflect.TypeFor[spec](), reflect.TypeFor[check]()} {
		for _, field := range reflect.VisibleFields(fields) {
			name := field.Tag.Get("json")
			identifies := exerciseEdits[name] != nil || smallEdits[name] != nil
			if identifies == slices.Contains(prose, name) {
				t.Errorf("list %s either as prose, or as an edit that changes the identity", name)
			}
		}
	}
}

func TestIdentityEncodingIsStable(t *testing.T) {
	const want = "9ebabf9a896f3e9b59b8f6d4e03c37aa"
	if got := sampleLesson(t).identity; got != want {
		t.Errorf("the identity is %s, want %s; every saved attempt would start over", got, want)
	}
}

// sameExercise reports whether two versions of a lesson differ at most in their prose.
func (l *Lesson) sameExercise(other *Lesson) bool { return l.identity == other.identity }
