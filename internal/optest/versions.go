package optest

import (
	"sync"

	"kuberow/internal/oldest"
	"kuberow/internal/server"
)

// versionFindings collects what --oldest-version finds in the setup and in all runs. A faulted run may be the only
// one in which the operator takes some path.
type versionFindings struct {
	oldest string

	mu    sync.Mutex
	found []oldest.Finding
}

func (v *versionFindings) collectFrom(c *server.Config) {
	c.OldestVersion = v.oldest
	c.TooNew = func(f oldest.Finding) {
		v.mu.Lock()
		defer v.mu.Unlock()
		v.found = append(v.found, f)
	}
}

// addVersionResult adds the result of --oldest-version, after the last run. ended is the error that ended the test.
func (t *test) addVersionResult(ended error) {
	if t.OldestVersion == "" || t.template == nil {
		return
	}
	t.tooNew.mu.Lock()
	defer t.tooNew.mu.Unlock()
	res := &result{fault: fault{kind: "version"}, details: oldest.Summarize(t.tooNew.found, t.ignored)}
	if len(res.details) > 0 {
		res.problem = "Kubernetes " + t.OldestVersion + " lacks or disables what is in use"
	} else if ended != nil || t.reference == nil {
		res.skipped = "the runs did not finish"
	}
	t.add(res)
}

// Matcher returns a function that reports whether a text matches one of the patterns of --ignore.
func Matcher(patterns []string) func(string) bool { return matcher(patterns) }
