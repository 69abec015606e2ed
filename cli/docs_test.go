package cli

import (
	"bytes"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/manual"
	"kuberow/walkthrough/manual/book"
)

func TestHelpNamesAPageAboutTheCommand(t *testing.T) {
	for command, page := range commandPages {
		text, err := os.ReadFile("../docs/" + page + ".md")
		if err != nil || !strings.Contains(string(text), command) {
			t.Errorf("docs/%s.md does not mention %s: %v", page, command, err)
		}
		var out strings.Builder
		Run(strings.Fields("kuberow help "+command), Streams{Out: &out, ErrOut: &out})
		if !strings.HasSuffix(out.String(), "\nManual: kuberow docs "+page+"\n") {
			t.Errorf("the help of %s does not end with the page %s:\n%s", command, page, &out)
		}
	}
}

var repository = os.DirFS("..")

func loadManual(t *testing.T) *manual.Manual {
	t.Helper()
	m, err := manual.Load(repository)
	if err != nil {
		t.Fatal(err)
	}
	return m
}

// mentions returns the first group of each match in the product's source and text, with a file that has it.
func mentions(t *testing.T, pattern string) map[string]string {
	t.Helper()
	expression := regexp.MustCompile(pattern)
	extensions := strings.Fields(".go .md .yaml .txt .sql .html .js .svg")
	skipped := []string{"bin", "node_modules", "testdata"}
	found := map[string]string{}
	err := fs.WalkDir(repository, ".", func(file string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && file != "." && (entry.Name()[0] == '.' || slices.Contains(skipped, entry.Name())):
			return fs.SkipDir
		case !slices.Contains(extensions, path.Ext(file)) || strings.HasSuffix(file, "_test.go"):
			return nil
		}
		text, err := fs.ReadFile(repository, file)
		for _, match := range expression.FindAllSubmatch(text, -1) {
			found[string(match[1])] = file
		}
		return err
	})
	if err != nil || len(found) == 0 {
		t.Fatalf("nothing matches %s: %v", pattern, err)
	}
	return found
}

func TestEveryNamedTopicOpens(t *testing.T) {
	m := loadManual(t)
	// The topics that are more than a page's name, each with the heading that it must show.
	headings := map[string]string{
		"class-reference schedule files": "Schedule files",
		"minikube":                       "Following a minikube tutorial",
		"restore a snapshot":             "Restoring",
	}
	// These are skipped: "lists" is a verb in "a page that kuberow docs lists", and the database is not text.
	known := []string{"lists", book.MysteryDatabase}
	for topic, heading := range headings {
		known = append(known, strings.Fields(topic)[0])
		if text, err := lookUpTopic(m, topic, screen.Screen{}); !strings.Contains("\n"+text, "\n"+heading+"\n") {
			t.Errorf("kuberow docs %s does not show %q: %v\n%s", topic, heading, err, text)
		}
	}
	for topic, file := range mentions(t, `kuberow docs ([a-z0-9][\w/#.-]*\w)`) {
		_, notAnExample := m.Example(topic)
		if m.Page(topic) == nil && notAnExample != nil && !slices.Contains(known, topic) {
			t.Errorf("%s names kuberow docs %s, which is not a page", file, topic)
		}
	}
}

func TestWebPagesLinkToTheManual(t *testing.T) {
	site, err := loadManual(t).Site(manual.Edition{})
	if err != nil {
		t.Fatal(err)
	}
	for link, file := range mentions(t, `href="docs/([\w-]+\.html[^"]*)"`) {
		name, anchor, _ := strings.Cut(link, "#")
		if page := site[name]; page == nil || anchor != "" && !bytes.Contains(page, []byte(` id="`+anchor+`"`)) {
			t.Errorf("%s has the broken link docs/%s", file, link)
		}
	}
}
