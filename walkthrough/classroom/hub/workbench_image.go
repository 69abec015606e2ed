package hub

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/url"
	"path"
	"strings"

	"github.com/yuin/goldmark/v2/ast"
	"github.com/yuin/goldmark/v2/parser"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/problem"
)

var imageTypes = map[string]string{
	".png": "image/png", ".jpg": "image/jpeg", ".jpeg": "image/jpeg", ".gif": "image/gif", ".webp": "image/webp",
	".svg": "image/svg+xml",
}

// imageReaders bounds how many assignments are unpacked in memory at once.
var imageReaders = make(chan struct{}, 2)

// serveImage returns an image of the assignment that the student has open. It is a data URL in JSON, so that an SVG
// file is never a document of the hub's origin.
func (h *hub) serveImage(_ http.ResponseWriter, r *http.Request, s *student) (any, error) {
	running, err := h.containerOf(s)
	if err != nil {
		return nil, err
	}
	imageReaders <- struct{}{}
	defer func() { <-imageReaders }()
	return h.contentOf(h.assignment(running.assignment)).image(r.Context(), r.FormValue("address"))
}

// image returns a file of the teacher's folder as a data URL. If the answers are secret, students get only the images
// in the task, because another one may show them. Otherwise they have all files anyway.
func (a *assignment) image(ctx context.Context, address string) (string, error) {
	name := imageName(address)
	missing := problem.New(http.StatusNotFound, fmt.Sprintf("the assignment has no image %q", address))
	mediaType := imageTypes[strings.ToLower(path.Ext(name))]
	if a.Source == nil || mediaType == "" {
		return "", missing
	}
	folder, err := archive.Read(ctx, a.Name+".zip", a.Source, exercise.Markers()...)
	if err != nil {
		return "", err
	}
	public := !a.exercise.Traits().SecretAnswers || showsImage(folder.Files["task.md"], name)
	if !public || folder.Files[name] == nil {
		return "", missing
	}
	return "data:" + mediaType + ";base64," + base64.StdEncoding.EncodeToString(folder.Files[name]), nil
}

// imageName returns the file that an address in Markdown names, or "" if it is on another site.
func imageName(address string) string {
	parsed, err := url.Parse(address)
	if err != nil || parsed.Host != "" {
		return ""
	}
	return path.Clean(parsed.Path)
}

func showsImage(markdown []byte, name string) (found bool) {
	document := parser.New().Parse(markdown)
	_ = ast.Walk(document, func(node ast.Node, _ bool) (ast.WalkStatus, error) {
		if image, ok := node.(*ast.Image); ok && imageName(image.Destination.Value(markdown)) == name {
			found = true
		}
		return ast.WalkContinue, nil
	})
	return found
}
