package webui_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

// redLines returns the failing lines of the last command that a user ran.
func (s *served) redLines(user string) (texts []string) {
	s.t.Helper()
	var origin int64
	s.must(s.running.Database().Get(&origin, `SELECT max(origin) FROM request WHERE user = ?`, user))
	var picture struct {
		Lines []struct {
			Texts   []string
			Failing bool
		}
	}
	s.must(json.Unmarshal([]byte(s.get(fmt.Sprint("/ripple?origin=", origin))), &picture))
	for _, line := range picture.Lines {
		if line.Failing {
			texts = append(texts, line.Texts[0])
		}
	}
	return texts
}

func TestAFixIsNotRed(t *testing.T) {
	s := serve(t, deterministic)
	s.createWorkload(appsAPI+"deployments", `"progressDeadlineSeconds":30,`+strings.Replace(selected, "nginx", "nginx:typo", 1))
	s.advance(time.Minute)
	if len(s.redLines("ann")) == 0 {
		t.Error("no line of the broken Deployment is red")
	}
	s.as("bob", "PATCH", appsAPI+"deployments/w", `{"spec":{`+selected+`}}`)
	s.advance(10 * time.Second)
	if red := s.redLines("bob"); red != nil {
		t.Errorf("these lines of the fix are red: %q", red)
	}
}
