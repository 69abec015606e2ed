package coursework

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

// Image returns a file of the teacher's folder as a data URL. If the answers are secret, students get only the images
// in the task, because another one may show them. Otherwise they have all files anyway.
func (a *Assignment) Image(ctx context.Context, address string) (string, error) {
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
	public := !a.Exercise.Traits().SecretAnswers || showsImage(folder.Files["task.md"], name)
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
