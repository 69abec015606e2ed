package traffic

import (
	"io/fs"
	"os"
	"strings"
	"testing"
)

// notRecorded lists the files and folders of the API server whose checks kuberow role does not need.
var notRecorded = map[string]string{
	"auth/":     "the authorizers themselves",
	"chain.go":  "the request's own verb, which is its row",
	"server.go": "passes on the checks of api/rest",
	"kinds/authorization/subjectaccessreview.go": "reports a decision, and does not depend on it",
}

// A check that is not recorded makes kuberow role print a role that the server then rejects.
func TestEveryAuthorizationCheckIsRecorded(t *testing.T) {
	api := os.DirFS("../../api")
	recording := 0
	err := fs.WalkDir(api, ".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		for prefix := range notRecorded {
			if strings.HasPrefix(path, prefix) {
				return nil
			}
		}
		source, err := fs.ReadFile(api, path)
		switch text := string(source); {
		case !strings.Contains(text, ".Authorize("):
		case strings.Contains(text, ".Checked("):
			recording++
		default:
			t.Errorf("api/%s checks a permission; pass the result to traffic.From(ctx).Checked", path)
		}
		return err
	})
	if err != nil || recording == 0 {
		t.Errorf("%d files record their checks: %v", recording, err)
	}
}
