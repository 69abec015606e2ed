package test

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/extension"
	"github.com/yuin/goldmark/v2/parser"
)

// TestMarkdownLinks checks the links and anchors of every Markdown file. Links to other sites are not fetched.
func TestMarkdownLinks(t *testing.T) {
	for _, link := range brokenLinks(t, os.DirFS("..")) {
		t.Errorf("broken link in %s", link)
	}
}

func TestBrokenLinksAreFound(t *testing.T) {
	got := brokenLinks(t, fstest.MapFS{
		"a.md": {Data: []byte("# 1. The `kv_row`, again\n\n## Twice\n\n## Twice\n\n" +
			"```sh\n# comment\n[x](code.md)\n```\n\n[ok](#twice-1) [ok](docs/) [bad](#comment) ![bad](gone.png)\n")},
		"docs/b.md": {Data: []byte("[ok](../a.md#1-the-kv_row-again) [ok](https://example.com/x) [bad][ref]\n\n" +
			"| Page | Topic |\n|---|---|\n| [bad](../a.md#gone) | x |\n\n[ref]: a.md\n")},
	})
	want := []string{"a.md: #comment", "a.md: gone.png", "docs/b.md: ../a.md#gone", "docs/b.md: a.md"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func brokenLinks(t *testing.T, files fs.FS) (broken []string) {
	links := map[string][]string{}
	anchors := map[string][]string{}
	err := fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && slices.Contains([]string{".git", ".kuberow", "bin", "node_modules"}, entry.Name()):
			return fs.SkipDir
		case path.Ext(name) != ".md":
			return nil
		}
		text, err := fs.ReadFile(files, name)
		links[name], anchors[name] = parseMarkdown(text)
		return err
	})
	if err != nil || len(links) == 0 {
		t.Fatalf("found %d Markdown files: %v", len(links), err)
	}
	for page := range links {
		for _, link := range links[page] {
			u, err := url.Parse(link)
			if err == nil && u.IsAbs() {
				continue
			}
			target := page
			if err == nil && u.Path != "" {
				target = path.Join(path.Dir(page), u.Path)
				_, err = fs.Stat(files, target)
			}
			if err != nil || u.Fragment != "" && !slices.Contains(anchors[target], u.Fragment) {
				broken = append(broken, page+": "+link)
			}
		}
	}
	slices.Sort(broken)
	return broken
}

var notInAnchor = regexp.MustCompile(`[^\pL\pN _-]`)

// parseMarkdown returns a page's link targets, and the anchors that GitHub gives its headings.
func parseMarkdown(text []byte) (links, anchors []string) {
	root := parser.New(parser.WithExtensions(extension.NewTableParser())).Parse(text)
	var heading strings.Builder
	_ = ast.Walk(root, func(node ast.Node, entering bool) (ast.WalkStatus, error) {
		if _, isHeading := node.(*ast.Heading); isHeading && !entering {
			base := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading.String()), ""), " ", "-")
			anchor := base
			for n := 1; slices.Contains(anchors, anchor); n++ {
				anchor = fmt.Sprintf("%s-%d", base, n)
			}
			anchors = append(anchors, anchor)
		}
		if !entering {
			return ast.WalkContinue, nil
		}
		switch node := node.(type) {
		case *ast.Link:
			links = append(links, node.Destination.Value(text))
		case *ast.Image:
			links = append(links, node.Destination.Value(text))
		case *ast.Heading:
			heading.Reset()
		case *ast.Text:
			heading.WriteString(node.Value.Value(text))
		case *ast.CodeSpan:
			heading.WriteString(node.Value.Value(text))
		}
		return ast.WalkContinue, nil
	})
	return links, anchors
}
