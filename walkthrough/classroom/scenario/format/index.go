package format

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/classroom/scenario/markup"
)

// index is the content of index.json. Other fields, such as interface, only configure the web site.
type index struct {
	Title       string `json:"title"`
	Description string `json:"description"`
	Details     struct {
		Intro  *indexPage              `json:"intro"`
		Steps  []indexPage             `json:"steps"`
		Finish indexPage               `json:"finish"`
		Assets map[string][]indexAsset `json:"assets"`
	} `json:"details"`
	Backend struct {
		ImageID string `json:"imageid"`
	} `json:"backend"`
}

type indexPage struct {
	Title      string `json:"title"`
	Text       string `json:"text"`
	Answer     string `json:"answer"`
	Background string `json:"background"`
	Foreground string `json:"foreground"`
	Verify     string `json:"verify"`
	CourseData string `json:"courseData"` // Katacoda's name for background
	Code       string `json:"code"`       // and for foreground
}

// reader collects all mistakes in one scenario.
type reader struct {
	*Source
	dir      string
	mistakes []error
	warnings []string
}

func (r *reader) fail(field string, err error) {
	r.mistakes = append(r.mistakes, fmt.Errorf("%s: %s: %w", r.display(r.dir, IndexFile), field, err))
}

func (r *reader) warn(field, text string) {
	r.warnings = append(r.warnings, screen.Plain(IndexFile+": "+field+": "+text))
}

// Scenario reads the scenario in a directory of the source.
func (src *Source) Scenario(dir string) (*Scenario, error) {
	var in index
	unknown, err := src.decode(path.Join(dir, IndexFile), &in)
	if err != nil {
		return nil, err
	}
	r := &reader{Source: src, dir: dir}
	for _, field := range unknown {
		onlyDescribes := slices.Contains([]string{".credits", ".description", ".difficulty", ".time"}, path.Ext(field))
		if strings.HasPrefix(field, "details.") && !onlyDescribes || field == "steps" || field == "assets" {
			r.warn(field, "unknown field, which has no effect")
		}
	}
	if in.Backend.ImageID == "" {
		r.fail("backend.imageid", errors.New("missing; expected an image such as kubernetes-kubeadm-1node"))
	}
	name := path.Base(src.display(dir))
	s := &Scenario{
		Name: name, Title: screen.Plain(cmp.Or(in.Title, name)), Image: in.Backend.ImageID, Steps: len(in.Details.Steps),
		Location: fmt.Sprintf("%x", sha256.Sum256([]byte(path.Join(src.location, dir)))),
		File:     src.localFile(dir),
	}
	if in.Details.Intro != nil {
		s.Pages = append(s.Pages, r.page("details.intro", *in.Details.Intro, 0))
	} else if s.Steps == 0 {
		s.Pages = append(s.Pages, Page{Text: markup.Parse(in.Description)})
	}
	for i, step := range in.Details.Steps {
		s.Pages = append(s.Pages, r.page(fmt.Sprintf("details.steps[%d]", i), step, i+1))
	}
	s.Pages = append(s.Pages, r.page("details.finish", in.Details.Finish, 0))
	s.Assets = r.assets(in.Details.Assets, s.HasWorker())
	s.Warnings = r.warnings
	if err := errors.Join(r.mistakes...); err != nil {
		return nil, err
	}
	return s, nil
}

func (r *reader) page(field string, in indexPage, step int) Page {
	if step > 0 && in.Text == "" {
		r.fail(field+".text", errors.New("missing; expected the name of a Markdown file"))
	}
	if step == 0 && in.Verify != "" {
		r.warn(field+".verify", "only steps have checks")
		in.Verify = ""
	}
	text := r.file(field+".text", in.Text)
	answer := r.file(field+".answer", in.Answer)
	// Katacoda's fields are read even if they are not used, so that their mistakes are reported.
	background := r.script(field+".background", in.Background)
	courseData := r.script(field+".courseData", in.CourseData)
	foreground := r.script(field+".foreground", in.Foreground)
	code := r.script(field+".code", in.Code)
	return Page{
		Step:       step,
		Title:      screen.Plain(in.Title),
		Text:       markup.Parse(text),
		Answer:     markup.Parse(answer),
		Background: cmp.Or(background, courseData),
		Foreground: cmp.Or(foreground, code),
		Verify:     r.script(field+".verify", in.Verify),
	}
}

func (r *reader) script(field, name string) *Script {
	if name == "" {
		return nil
	}
	return &Script{File: screen.Plain(name), Source: r.file(field, name)}
}

// file returns the text of the file that a field names, if any.
func (r *reader) file(field, name string) string {
	if name == "" {
		return ""
	}
	text, err := r.text(path.Join(r.dir, name))
	if err != nil {
		r.fail(field, err)
	}
	if strings.HasSuffix(field, ".verify") && strings.TrimSpace(string(text)) == "" {
		r.warn(field, name+" is empty, so the check always passes")
	}
	return string(text)
}
