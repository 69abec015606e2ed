//go:build linux

package class

import (
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/manual/passage"
)

const walkthrough = "../../walkthrough/"

var (
	// otherClusters matches the sections that describe another cluster, and the notes for readers on GitHub.
	otherClusters = regexp.MustCompile(`(?m)^## (On real|Real) Kubernetes\n(([^#\n].*)?\n)*|^> (Run|Start with) .*`)
	codeBlock     = regexp.MustCompile("(?ms)^```(\\w*)\n(.*?)^```$")
	codeSpan      = regexp.MustCompile("`([^`]+)`")
	promptLine    = regexp.MustCompile(`(?m)^\$ (.*)`)
	commandStart  = regexp.MustCompile(`(?:^|\| |&& )([a-z][a-z0-9-]*)\s+(\S+)`)
	// needsLaptop matches what a student cannot use from the page, even if the container has the program.
	needsLaptop = regexp.MustCompile(`(?i)kuberow (ui|serve|url)\b|kubectl (port-forward|proxy)|` +
		`http://(localhost|127)|<!-- (local|hosted)|` +
		`\b(nano|notepad|powershell|install kuberow|second terminal|your own editor)\b`)
	// hiddenLine would be hidden everywhere but on the hub, because Markdown takes the whole line for the comment.
	hiddenLine = regexp.MustCompile(`(?m)^\s*<!-- (local|hosted:.*) -->.+`)
)

// notForTheShell has the first words of code that the text does not offer to the student's shell.
var notForTheShell = map[string]string{
	"in a pod":                      "curl printenv redis-cli",
	"on a node":                     "crictl etcdutl systemctl",
	"only where there are nodes":    "ssh",
	"part of a longer command":      "lab replace rollout set",
	"part of a query or of a reply": "checksum kind live resource user",
	"upstream's":                    "etcdctl",
}

func readFile(t testing.TB, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	check(t, err)
	return string(text)
}

// courseTexts returns the Markdown of the built-in lessons, labs and chapters, by file.
func courseTexts(t *testing.T) map[string]string {
	texts := map[string]string{}
	patterns := []string{"lessons/*/README.md", "lessons/*/lesson.yaml", "labs/*/task.md", "book/[1-9R]*.md"}
	for _, pattern := range patterns {
		paths, err := filepath.Glob(walkthrough + pattern)
		if err != nil || paths == nil {
			t.Fatalf("no file matches %s: %v", pattern, err)
		}
		for _, path := range paths {
			texts[path] = readFile(t, path)
			if filepath.Ext(path) == ".yaml" {
				texts[path] = proseOf(t, texts[path])
			}
		}
	}
	return texts
}

func proseOf(t *testing.T, lessonYAML string) string {
	var lesson struct {
		Checks                 []struct{ Hints []string }
		Solution, Debrief, Can string
	}
	check(t, yaml.Unmarshal([]byte(lessonYAML), &lesson))
	texts := []string{lesson.Solution, lesson.Debrief, lesson.Can}
	for _, c := range lesson.Checks {
		texts = append(texts, c.Hints...)
	}
	return strings.Join(texts, "\n\n")
}

// codeIn returns the commands of a text's code blocks, and its code spans.
func codeIn(text string) (code []string) {
	for _, block := range codeBlock.FindAllStringSubmatch(text, -1) {
		if block[1] == "sh" {
			code = slices.AppendSeq(code, strings.Lines(block[2]))
		}
		for _, line := range promptLine.FindAllStringSubmatch(block[2], -1) {
			code = append(code, line[1])
		}
	}
	for _, span := range codeSpan.FindAllStringSubmatch(codeBlock.ReplaceAllString(text, ""), -1) {
		code = append(code, span[1])
	}
	return code
}

// probeFor returns a command that succeeds if the hub's shell has a program and its subcommand.
func probeFor(program, argument string) string {
	if (program == "kubectl" || program == "kuberow") && !strings.HasPrefix(argument, "-") {
		return program + " " + argument + " --help"
	}
	return "command -v " + program
}

// TestCourseRunsOnTheHub runs the commands. This test also covers those that the prose and the hints only mention.
func TestHubHasWhatTheCourseNames(t *testing.T) {
	exempt := strings.Fields(strings.Join(slices.Collect(maps.Values(notForTheShell)), " "))
	namedIn := map[string]string{}
	for path, source := range courseTexts(t) {
		if line := hiddenLine.FindString(source); line != "" {
			t.Errorf("%s: no text may follow a mark that begins a line: %s", path, line)
		}
		text := otherClusters.ReplaceAllString(passage.Hosted(source), "")
		withoutOutput := codeBlock.ReplaceAllString(text, "") + strings.Join(codeIn(text), " ")
		if found := needsLaptop.FindString(strings.Join(strings.Fields(withoutOutput), " ")); found != "" {
			t.Errorf("%s says %q on the hub", path, found)
		}
		for _, code := range codeIn(text) {
			for _, match := range commandStart.FindAllStringSubmatch(code, -1) {
				if !slices.Contains(exempt, match[1]) {
					namedIn[probeFor(match[1], match[2])] = path
				}
			}
		}
	}
	h := newHub(t).start()
	ada := h.join("Ada")
	script := ""
	for probe, path := range namedIn {
		script += probe + " >/dev/null 2>&1 || echo '" + path + ": " + probe + "'\n"
	}
	ada.must("file?assignment=1", map[string]string{"name": "probes", "text": script + "command -v nano || echo done\n"})
	ada.expect(". ./probes", "^done$")
	ada.expect("kuberow ui", "Ripple tab")
	if _, page := ada.send("docs/book.html", nil); !strings.Contains(page, "Open the playground") {
		t.Errorf("the hub's book does not lead to the playground:\n%s", page)
	}
}
