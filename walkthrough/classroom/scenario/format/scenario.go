// Package format reads scenarios and courses in the format of Killercoda and Katacoda. It runs nothing, and resolves
// every file name within the folder that was opened.
package format

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"kuberow/walkthrough/classroom/scenario/markup"
)

// The names of a scenario's nodes.
const (
	ControlPlane = "controlplane"
	Worker       = "node01"
)

// Scenario is an index.json with the files that it names.
type Scenario struct {
	Name     string // of its folder
	Location string // tells scenarios with one name apart; a hash, because a URL can contain a password
	File     string // the absolute path of its index.json or archive; empty for a URL
	Title    string
	Image    string // backend.imageid
	Pages    []Page // the introduction, if there is one, then the steps, and always a closing page
	Steps    int
	Assets   []Asset
	Warnings []string // mistakes that do not stop it
}

// Page is the introduction, a step or the closing page.
type Page struct {
	Step         int // from 1; 0 for the other pages
	Title        string
	Text, Answer markup.Text

	Background, Foreground, Verify *Script // each may be nil
}

// Script is a Bash script.
type Script struct{ File, Source string }

// Commands returns the author's solution: the commands of the answer, or else those of the text.
func (p Page) Commands() []string {
	if commands := p.Answer.Commands(); len(commands) > 0 {
		return commands
	}
	return p.Text.Commands()
}

// HasWorker reports whether the scenario expects a second node. Katacoda's images have no number, and two nodes.
func (s *Scenario) HasWorker() bool {
	return strings.HasPrefix(s.Image, "kubernetes") && !strings.Contains(s.Image, "1node")
}

// Identity changes with the nodes, assets, pages and scripts, but not with the prose. Saved work stores it, so its
// encoding must not change.
func (s *Scenario) Identity() string {
	hash := sha256.New()
	fmt.Fprintln(hash, s.HasWorker())
	for _, a := range s.Assets {
		fmt.Fprintf(hash, "asset %q %q %q %x\n", a.Node, a.Path, a.Chmod, sha256.Sum256(a.Data))
	}
	for _, p := range s.Pages {
		fmt.Fprintln(hash, "page", p.Step)
		for i, script := range []*Script{p.Background, p.Foreground, p.Verify} {
			if script != nil {
				fmt.Fprintf(hash, "script %d %x\n", i, strings.TrimSpace(script.Source))
			}
		}
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}

// Checksum also changes with the prose.
func (s *Scenario) Checksum() string {
	hash := sha256.New()
	fmt.Fprintln(hash, s.Identity(), s.Title)
	for _, p := range s.Pages {
		fmt.Fprintln(hash, p.Title)
		for _, text := range []markup.Text{p.Text, p.Answer} {
			for _, b := range text.Blocks {
				fmt.Fprintln(hash, b.Content, b.Action, b.In)
			}
		}
	}
	return fmt.Sprintf("%x", hash.Sum(nil))
}
