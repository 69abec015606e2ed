package lesson

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/screen"
	"kuberow/internal/base/textfile"
	"kuberow/internal/base/yamllimit"
	"kuberow/server"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/manual/passage"
)

// Lesson is one as its author wrote it.
type Lesson struct {
	Name     string // of its folder: 02-the-undead-pod
	Number   int
	Title    string
	Question string // the first paragraph
	opening  string // all up to the end of the guess
	steps    []step
	files    map[string]string // for the student's directory
	spec

	answerStep int // the step that has answerMark, or 0

	identity       string // of its setup, steps and checks; see computeIdentity
	checksum       string // of its files, prose included
	formerChecksum string // includes system files, as in earlier releases

	tidyChecksums []string // what checksum was before the folder got leftovers, or hidden files too

	source     string // identifies where Load found it; empty for a lesson of the course
	restricted bool   // its commands must not affect the host
	isolated   bool   // nor may its cluster, because it came with a scenario

	confirm func(command string) bool // see LoadOwn
}

// step is a text, and the commands that the student types after it; the last has none, and ends with the exercise.
type step struct {
	text     string
	commands []command
}

// command is one command of a console block.
type command struct {
	text   string // shown before it, if it begins a later block of its step
	line   string
	fails  bool   // the lesson demonstrates an error
	sample string // its output in the README
}

// spec is lesson.yaml.
type spec struct {
	Version       int    `json:"version"`       // of the format; 0 means 1
	PodSimulation string `json:"podSimulation"` // as written, because the identity includes it
	SystemPods    bool   `json:"systemPods"`

	Members  int        `json:"members"` // of the cluster; 0 for a server that is alone
	Names    play.Names `json:"names"`
	Setup    []string   `json:"setup"`
	Checks   []check    `json:"checks"`
	Solve    []string   `json:"solve"`
	Solution string     `json:"solution"` // explains the first entry of Solve
	Wrong    []wrong    `json:"wrong"`
	Debrief  string     `json:"debrief"`
	Can      string     `json:"can"`
}

type check struct {
	Fact   string   `json:"fact"`
	SQL    string   `json:"sql"`
	Run    string   `json:"run"`    // a command that must succeed
	Fails  bool     `json:"fails"`  // Run must fail instead
	Output string   `json:"output"` // a regular expression that the output of Run must match
	Sees   string   `json:"sees"`
	Hints  []string `json:"hints"`
}

type wrong struct {
	Type string   `json:"type"`
	Red  factList `json:"red"` // of all checks that must fail
}

// factList is written as a list, or as a single fact.
type factList []string

func (f *factList) UnmarshalJSON(data []byte) error {
	var list []string
	if data[0] != '[' {
		data = slices.Concat([]byte("["), data, []byte("]"))
	}
	err := json.Unmarshal(data, &list)
	if err != nil { // YAML also accepts a number or a boolean as text, as it does for a check's fact
		err = yamllimit.UnmarshalStrict(data, &list)
	}
	if err != nil {
		return fmt.Errorf("red must be a fact or a list of facts: %w", err)
	}
	*f = list
	return nil
}

// Open reads the lesson of a folder.
func Open(dir string) (*Lesson, error) {
	dir, err := filepath.Abs(dir)
	if err != nil {
		return nil, fmt.Errorf("find %s: %w", dir, err)
	}
	return read(filepath.Base(dir), os.DirFS(dir))
}

func read(name string, fsys fs.FS) (*Lesson, error) {
	folder, err := archive.ReadFS(name, fsys)
	if err != nil {
		return nil, fmt.Errorf("read the lesson %s: %w", name, err)
	}
	return fromFolder(folder)
}

func fromFolder(folder *archive.Folder) (*Lesson, error) {
	name := folder.Name
	files, err := decodeFiles(folder.Files)
	if err != nil {
		return nil, fmt.Errorf("read the lesson %s: %w", name, err)
	}
	l := &Lesson{Name: name, files: files}
	readme := l.files["README.md"]
	spec := l.files["lesson.yaml"]
	delete(l.files, "README.md")
	delete(l.files, "lesson.yaml")
	if err := yamllimit.UnmarshalStrict([]byte(spec), &l.spec); err != nil {
		return nil, fmt.Errorf("read lesson.yaml of %s: %w", name, err)
	}
	l.escapeSpec()
	readme = strings.Trim(screen.Escape(string(textfile.TrimLines([]byte(readme)))), "\n") + "\n"
	if err := l.parse(readme); err != nil {
		return nil, fmt.Errorf("README.md of %s: %w", name, err)
	}
	l.formerChecksum = checksum(fmt.Append(nil, readme, spec, l.files))
	maps.DeleteFunc(l.files, func(name, _ string) bool { return archive.IsSystemFile(name) })
	l.checksum = checksum(fmt.Append(nil, readme, spec, l.files))
	l.dropLeftovers(readme + spec)
	counted := l.countedFiles()
	for _, files := range []map[string]string{l.files, counted} {
		l.tidyChecksums = append(l.tidyChecksums, checksum(fmt.Append(nil, readme, spec, files)))
	}
	l.identity = l.computeIdentity(counted)
	l.identity = cmp.Or(corrections[l.identity], l.identity)
	return l, l.valid()
}

// decodeFiles converts text files to UTF-8. A starter file may be binary.
func decodeFiles(raw map[string][]byte) (map[string]string, error) {
	for _, name := range sourceFiles {
		if !normalizeName(raw, name) {
			return nil, missingError(name)
		}
	}
	files := map[string]string{}
	for name, data := range raw {
		if text, err := textfile.Decode(name, data); err == nil {
			data = text
		} else if slices.Contains(sourceFiles, name) {
			return nil, err
		}
		files[name] = string(data)
	}
	return files, nil
}

// missingError names a required file.
type missingError string

func (e missingError) Error() string {
	return string(e) + " is missing; kuberow lesson new creates an example"
}
func (missingError) Unwrap() error { return fs.ErrNotExist }

// normalizeName reports whether files has name. If only the case differs, as in Readme.md, it renames that entry.
func normalizeName(files map[string][]byte, name string) bool {
	if _, ok := files[name]; ok {
		return true
	}
	for _, other := range slices.Sorted(maps.Keys(files)) {
		if strings.EqualFold(other, name) {
			files[name] = files[other]
			delete(files, other)
			return true
		}
	}
	return false
}

// escapeSpec escapes control characters in the parts of lesson.yaml that are printed.
func (l *Lesson) escapeSpec() {
	l.Debrief = screen.Escape(l.Debrief)
	l.Can = screen.Escape(l.Can)
	l.Solution = screen.Escape(l.Solution)
	for i, c := range l.Checks {
		l.Checks[i].Fact = screen.Escape(c.Fact)
		for j, hint := range c.Hints {
			c.Hints[j] = screen.Escape(hint)
		}
	}
	for _, w := range l.Wrong {
		for i, fact := range w.Red {
			w.Red[i] = screen.Escape(fact)
		}
	}
}

var (
	title    = regexp.MustCompile(`^# (\d+)\. (.+)\n`)
	aside    = regexp.MustCompile(`(?ms)^<!--.*?-->\n|^>.*?\n`) // for readers on GitHub, and for authors
	failMark = regexp.MustCompile(`\s+# fails$`)
	consoles = regexp.MustCompile("(?ms)^```console\n(.*?)^```\n")
	markup   = regexp.MustCompile(`(?m)^#.*|^\$.|.#.fails$`) // where a no-break space must count as a space
)

func withoutAsides(text string) string {
	return aside.ReplaceAllStringFunc(text, func(found string) string {
		if passage.StartsWithMark(found) || found == sameStepMark {
			return found
		}
		return ""
	})
}

// answerMark precedes the paragraph that answers the guess.
const answerMark = "\n<!-- answer -->\n"

// sameStepMark precedes a console block that continues the previous step. An author can thus put text between the
// commands of a step, without changing the lesson's identity.
const sameStepMark = "<!-- same step -->\n"

func (l *Lesson) parse(readme string) (err error) {
	readme = markup.ReplaceAllStringFunc(readme, strings.NewReplacer("\u00a0", " ").Replace)
	head := title.FindStringSubmatch(readme)
	if head == nil {
		return errors.New("the first line must be a numbered title, such as # 1. Pods")
	}
	if l.Number, err = strconv.Atoi(head[1]); err != nil {
		return err
	}
	l.Title = head[2]
	text := withoutAsides(readme[len(head[0]):])
	l.Question, _, _ = strings.Cut(strings.TrimSpace(text), "\n\n")
	guess := strings.Index(text, "\n## Guess\n")
	experiment := strings.Index(text, "\n## Try it\n")
	if guess < 0 || experiment < guess {
		return errors.New("expected a ## Guess section followed by a ## Try it section")
	}
	if before, _, marked := strings.Cut(readme, answerMark); marked {
		_, guided, _ := strings.Cut(aside.ReplaceAllString(before+"\n", ""), "\n## Try it\n")
		l.answerStep = len(consoles.FindAllString(guided, -1)) - strings.Count(before, sameStepMark+"```console\n")
	}
	l.opening = text[:experiment]
	text = text[experiment:]
	at := 0
	for _, block := range consoles.FindAllStringSubmatchIndex(text, -1) {
		commands := parseConsole(text[block[2]:block[3]])
		if len(commands) == 0 {
			return errors.New("a console block has no line that begins with $")
		}
		lead, continues := strings.CutSuffix(text[at:block[0]], sameStepMark)
		if last := len(l.steps) - 1; continues && last >= 0 {
			commands[0].text = lead
			l.steps[last].commands = append(l.steps[last].commands, commands...)
		} else {
			l.steps = append(l.steps, step{lead, commands})
		}
		at = block[1]
	}
	l.steps = append(l.steps, step{text: text[at:]})
	return nil
}

func parseConsole(block string) (commands []command) {
	for line := range strings.Lines(block) {
		line = strings.TrimRight(line, "\n")
		switch last := len(commands) - 1; {
		case last >= 0 && incomplete(commands[last].line):
			commands[last].line += "\n" + line
		case strings.HasPrefix(line, "$ "):
			commands = append(commands, command{line: line[2:]})
		case last >= 0:
			commands[last].sample += line + "\n"
		}
	}
	for i, c := range commands {
		commands[i].line = failMark.ReplaceAllString(c.line, "")
		commands[i].fails = failMark.MatchString(c.line)
	}
	return commands
}

// incomplete reports whether a command ends inside quotes.
func incomplete(command string) bool {
	_, err := syntax.NewParser().Parse(strings.NewReader(command), "")
	return syntax.IsIncomplete(err)
}

// lines splits an entry of lesson.yaml into commands.
func lines(entry string) (commands []string) {
	for line := range strings.SplitSeq(strings.TrimSpace(entry), "\n") {
		if last := len(commands) - 1; last >= 0 && incomplete(commands[last]) {
			commands[last] += "\n" + line
		} else if strings.TrimSpace(line) != "" {
			commands = append(commands, line)
		}
	}
	return commands
}

func (l *Lesson) valid() error {
	if l.Version < 0 || l.Version > 2 {
		return fmt.Errorf("lesson.yaml of %s has version %d; this kuberow reads versions 1 and 2", l.Name, l.Version)
	}
	if mode := l.PodSimulation; mode != "" && mode != server.SimulateFull && mode != server.SimulateReady {
		return fmt.Errorf("lesson.yaml of %s: podSimulation must be full or ready, not %q", l.Name, mode)
	}
	facts := map[string]bool{}
	for _, c := range l.Checks {
		if c.Fact == "" || c.SQL+c.Run == "" || len(c.Hints) == 0 {
			return fmt.Errorf("lesson.yaml of %s: check %q requires fact, hints, and sql or run", l.Name, c.Fact)
		}
		if c.Run == "" && (c.Fails || c.Output != "") {
			return fmt.Errorf("lesson.yaml of %s: check %q has fails or output, but no run", l.Name, c.Fact)
		}
		if _, err := regexp.Compile(c.Output); err != nil {
			return fmt.Errorf("lesson.yaml of %s: output of check %q: %w", l.Name, c.Fact, err)
		}
		facts[c.Fact] = true
	}
	for _, w := range l.Wrong {
		if len(w.Red) == 0 {
			return fmt.Errorf("lesson.yaml of %s: a wrong answer requires red, with the facts that it makes false", l.Name)
		}
		for _, fact := range w.Red {
			if !facts[fact] {
				return fmt.Errorf("lesson.yaml of %s: a wrong answer has red: %q, but no check has that fact", l.Name, fact)
			}
		}
	}
	var missing []string
	for need, lacking := range map[string]bool{
		"checks": len(l.Checks) == 0, "a debrief": l.Debrief == "",
		"at least two solve entries": len(l.Solve) < 2, "at least one wrong entry": len(l.Wrong) == 0,
	} {
		if lacking {
			missing = append(missing, need)
		}
	}
	slices.Sort(missing)
	if missing != nil {
		return fmt.Errorf("lesson.yaml of %s requires %s", l.Name, strings.Join(missing, " and "))
	}
	return nil
}
