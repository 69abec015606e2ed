package importer

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math"
	"slices"
	"strings"
	"sync"

	"kuberow/internal/base/textmask"
	"kuberow/walkthrough/inspect/redact"
)

// secretValues has the source's Secret values and other passwords, and the names that must stay visible. It is never
// stored.
type secretValues struct {
	mu    sync.RWMutex
	known redact.Known
}

// learn takes an object whose values have not been removed yet.
func (s *secretValues) learn(o *object) {
	var secret struct {
		Data       map[string][]byte
		StringData map[string]string
	}
	if o.gvk.GroupKind() == secretKind {
		_ = json.Unmarshal(o.json, &secret) // an entry that a dump has redacted does not stop the others
	}
	names := namesInPods(o.json)
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range append(names, o.namespace, o.name) {
		s.known.AddName(name)
	}
	for key, value := range secret.Data {
		s.known.AddSecret(key, string(value))
	}
	for key, value := range secret.StringData {
		s.known.AddSecret(key, value)
	}
}

// learnPasswords takes the passwords that were found outside Secrets, so that none is hidden in one place and shown in
// another. A word that other settings have by chance is left out.
func (s *secretValues) learnPasswords(passwords []string) {
	for _, password := range passwords {
		if !redact.IsPlainWord(password) && standInNumber(password) == 0 {
			s.mu.Lock()
			s.known.AddSecret("", password)
			s.known.AddSecret("", textmask.Unescaped(password))
			s.mu.Unlock()
		}
	}
}

// podNames has the fields of a pod's spec that the copy shows anyway.
type podNames struct {
	Containers, InitContainers []struct{ Name, Image string }

	Template, JobTemplate *struct{ Spec podNames }
}

// namesInPods returns the names and images of the containers in a pod or workload.
func namesInPods(text []byte) (names []string) {
	if !bytes.Contains(text, []byte(`"containers"`)) {
		return nil
	}
	next := &struct{ Spec podNames }{}
	_ = json.Unmarshal(text, next) // a custom resource may use these fields for something else
	for ; next != nil; next = cmp.Or(next.Spec.Template, next.Spec.JobTemplate) {
		for _, container := range slices.Concat(next.Spec.Containers, next.Spec.InitContainers) {
			names = append(names, container.Name, container.Image)
		}
	}
	return names
}

// unpaired is the position of a value that has no stored stand-in.
const unpaired = math.MaxInt

// hideCopies runs just before an object is written, because its Secret or Service may come later in the input.
func (c *Copy) hideCopies(o *object) {
	c.secrets.mu.RLock()
	defer c.secrets.mu.RUnlock()
	if !c.secrets.known.HasCopies() || o.gvk.GroupKind() == secretKind {
		return
	}
	if redact.MayHoldCopies(o.json) {
		c.replaceJSON(o, c.secrets.known.CredentialsInJSON(o.json, func(_, value string) string {
			if standInNumber(value) > 0 { // from accept
				return value
			}
			return c.standIns.of(value, o.uid, unpaired)
		}))
	}
	c.replaceJSON(o, c.secrets.known.CopiesInMessages(o.json, o.gvk.Kind == "Event"))
}

// hideCopiesInLog takes a stored log, and leaves the time at the start of each line alone.
func (c *Copy) hideCopiesInLog(name string, log []byte) (hidden []byte) {
	c.secrets.mu.RLock()
	defer c.secrets.mu.RUnlock()
	if c.secrets.known.CopiesInText(string(log)) == string(log) {
		return log
	}
	c.report.add(secretsInLogs, name)
	for line := range strings.Lines(string(log)) {
		stamp, _, _ := strings.Cut(line, " ")
		hidden = append(hidden, stamp+c.secrets.known.CopiesInText(line[len(stamp):])...)
	}
	return hidden
}
