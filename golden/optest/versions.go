package optest

import (
	"kuberow/api/oldest"
	"kuberow/server"
)

// versionFindings collects what --oldest-version finds in the setup and in all runs. A faulted run may be the only
// one in which the operator takes some path.
type versionFindings struct {
	oldest.Collector
	oldest string
}

func (v *versionFindings) collectFrom(c *server.Config) {
	c.OldestVersion = v.oldest
	c.TooNew = v.Add
}

// addVersionResult adds the result of --oldest-version, after the last run. ended is the error that ended the test.
func (t *test) addVersionResult(ended error) {
	if t.OldestVersion == "" || t.template == nil {
		return
	}
	res := &result{fault: fault{kind: "version"}, details: t.tooNew.Summarize(t.ignored)}
	if len(res.details) > 0 {
		res.problem = "Kubernetes " + t.OldestVersion + " lacks or disables what is in use"
	} else if ended != nil || t.reference == nil {
		res.skipped = "the runs did not finish"
	}
	t.add(res)
}

// Matcher returns a function that reports whether a text matches one of the patterns of --ignore.
func Matcher(patterns []string) func(string) bool { return matcher(patterns) }
