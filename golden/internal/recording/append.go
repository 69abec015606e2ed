package recording

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/textmask"
)

// `kuberow wire --record` adds one command to a file from a single run, on a server that may be real.

// withheld replaces the hashes of secrets with numbers. A nil one keeps them.
type withheld struct {
	last   int // number in the file so far
	hashes []string
	kept   []string // the hashes of the values in the commands' input; see secrets_input.go
}

func (w *withheld) replace(text string) string {
	if w == nil {
		return text
	}
	return secretPlaceholder().ReplaceAllStringFunc(text, func(hash string) string {
		if !slices.Contains(w.hashes, hash) {
			if slices.Contains(w.kept, hash) {
				return hash
			}
			w.hashes = append(w.hashes, hash)
		}
		return fmt.Sprintf("<secret:%d>", w.last+1+slices.Index(w.hashes, hash))
	})
}

var numberedSecret = lazyregexp.New(`(` + base64Prefix + `)?<secret:?(\d*)>`)

// Runnable returns the command with a made-up value for each secret that was withheld from it.
func (s *Step) Runnable() string { return withMadeUpSecrets(s.Command) }

func withMadeUpSecrets(command string) string {
	return numberedSecret().ReplaceAllStringFunc(command, func(placeholder string) string {
		m := numberedSecret().FindStringSubmatch(placeholder)
		value := "made-up-secret-" + m[2]
		if m[1] != "" {
			return base64.StdEncoding.EncodeToString([]byte(value))
		}
		return value
	})
}

// Append adds the only command of a run. join turns its words, now without secrets, into a line for the shell.
func (f *File) Append(run *Run, words []string, join func([]string) string) {
	run.MaskTemp(f)
	f.clients = run.clients(f.clients)
	run.mu.Lock()
	defer run.mu.Unlock()
	run.recall(f)
	run.secrets.learnFlags(words)
	m := &merger{withheld: &withheld{}, unordered: map[string][]string{}}
	for _, match := range numberedSecret().FindAllStringSubmatch(f.String(), -1) {
		number, _ := strconv.Atoi(match[2]) // 0 if it has none
		m.withheld.last = max(m.withheld.last, number)
	}
	secrets := run.secrets.replacer(time.Now(), false)
	words = slices.Clone(words)
	for i, word := range words[1:] {
		words[i+1] = m.withheld.replace(hideInArgument(word, secrets))
	}
	f.ForgetFindings()
	step := &Step{Command: join(words), prose: f.trailer}
	f.Steps = append(f.Steps, step)
	f.salt = f.saltForUpdate()
	hasher := &masker{run: run, salt: f.salt}
	m.withheld.hashes = each(m.withheld.hashes, hasher.salted)
	m.withheld.kept = hasher.hashesInInput()
	step.result = m.result([]*result{run.result(run.current(), f, f.rules, nil)})
	f.trailer = nil
}

// recall learns what the earlier commands of a file sent, as a replay will.
func (r *Run) recall(f *File) {
	for _, s := range f.Steps {
		for _, q := range s.requests {
			r.secrets.publish(q.route()+"/"+q.nameInBody(), r.began)
			for _, l := range q.sent {
				keepEarliest(r.chosen.sent, l.text, r.began)
				if strings.HasSuffix(l.key, ".image") {
					r.secrets.publish(l.text, r.began)
				}
			}
		}
	}
}

var (
	credentialFlag = lazyregexp.New(`--(?:docker-)?(password|token)[= ]["']?([^\s"'$][^\s"']*)`)
	literalFlag    = lazyregexp.New(`--from-literal[= ]["']?([^\s=]+)=["']?([^\s"'$][^\s"']*)`)
	pathInArgument = lazyregexp.New(`[^\s='";|&<>]*[./][^\s='";|&<>]*`)
)

// learnFlags finds the credentials that reach the server in another form, or not at all.
func (s *secrets) learnFlags(words []string) {
	command := strings.Join(words, " ")
	matches := credentialFlag().FindAllStringSubmatch(command, -1)
	if strings.Contains(command, " secret ") {
		matches = append(matches, literalFlag().FindAllStringSubmatch(command, -1)...)
	}
	for _, m := range matches {
		s.learn(m[1], m[2])
	}
	for value, name := range s.released { // a replay needs the other values, which may decide what a chart does
		if strings.Contains(command, value) {
			s.learnNested(name, name+"="+value)
		}
	}
}

// hideInArgument leaves the names of files alone, which the command needs.
func hideInArgument(word string, secrets *textmask.Matcher) string {
	existing := func(path string) string {
		if _, err := os.Stat(path); err != nil || strings.Trim(path, "./") == "" {
			return ""
		}
		return path
	}
	if existing(word) != "" {
		return word
	}
	hide := func(rest string) string { return hideSecrets(rest, secrets, unchanged) }
	return replaceMatches(word, pathInArgument(), existing, hide)
}

// written returns the objects that the file's commands write.
func (f *File) written() (all []target) {
	for _, s := range f.Steps {
		for _, r := range s.requests {
			_, path, _ := strings.Cut(r.route(), " ")
			t := parsePath(path)
			t.name = r.name()
			if r.isWrite() && t.name != "" {
				all = append(all, t)
			}
		}
	}
	return all
}

// SecretPaths returns the API paths of the Secrets that a command may know without having read them: those that
// earlier commands wrote, and those of a pod whose output it received.
func (f *File) SecretPaths(run *Run) (paths []string) {
	run.mu.Lock()
	defer run.mu.Unlock()
	add := func(namespace, name string) {
		if name != "" && !strings.Contains(namespace+name, "<") {
			paths = append(paths, "/api/v1/namespaces/"+namespace+"/secrets/"+name)
		}
	}
	for _, t := range f.written() {
		if t.isSecret() {
			add(t.namespace, t.name)
		}
	}
	exchanges := run.current().exchanges
	readsOutput := slices.ContainsFunc(exchanges, func(e *Exchange) bool {
		return slices.Contains([]string{"exec", "attach", "log"}, e.subresource)
	})
	for _, e := range exchanges {
		if !readsOutput || e.resource != "pods" {
			continue
		}
		walk("", e.Answered, func(key string, v any) {
			if key == "secret" || key == "secretRef" || key == "secretKeyRef" {
				add(e.namespace, stringAt(v, "name")+stringAt(v, "secretName"))
			}
		})
	}
	slices.Sort(paths)
	return slices.Compact(paths)
}

// Obstacles returns the reasons why the only command of a run may not replay after the file's commands.
func (f *File) Obstacles(run *Run, words []string) (reasons []string) {
	run.mu.Lock()
	defer run.mu.Unlock()
	if slices.Contains(words, "-") || slices.Contains(words, "-f-") || slices.Contains(words, "--filename=-") {
		reasons = append(reasons, "standard input is not recorded; put it in a file")
	}
	for _, word := range words {
		name := word[strings.LastIndexAny(word, "/=")+1:]
		if run.chosen.words[name].prefix != "" {
			reasons = append(reasons, "the cluster generated the name "+name+"; select the object by label")
		}
	}
	for _, word := range words[1:] {
		if word == "--" { // what follows is for a container
			break
		}
		if path := word[strings.LastIndex(word, "=")+1:]; isAbsoluteFile(path) {
			reasons = append(reasons, "the path "+path+" is absolute; make it relative")
		}
	}
	known := []string{"default", "kube-", "kubernetes", "system:"} // names, and prefixes of derived names
	known = append(known, each(f.written(), func(t target) string { return t.name })...)
	for _, s := range f.Steps {
		if s.Setup { // it may create anything
			return reasons
		}
	}
	for _, e := range run.current().exchanges {
		if e.Status == http.StatusCreated && e.object().name != "" {
			known = append(known, e.object().name)
		}
		for _, name := range []string{e.namespace, e.name, firstListed(e.Answered)} {
			isKnown := slices.ContainsFunc(known, func(prefix string) bool { return strings.HasPrefix(name, prefix) })
			if e.succeeded() && name != "" && !isKnown && e.resource != "nodes" && (e.isWrite() || name != e.namespace) {
				reason := fmt.Sprintf(`it uses %q, which no recorded command creates; add a "!" line that does`, name)
				return append(reasons, reason)
			}
		}
	}
	return reasons
}

// isAbsoluteFile leaves out the root and devices, which every machine has.
func isAbsoluteFile(path string) bool {
	info, err := os.Stat(path)
	return err == nil && filepath.IsAbs(path) && path != "/" && (info.IsDir() || info.Mode().IsRegular())
}

func firstListed(list any) string {
	items := slices.Concat(listAt(list, "items"), listAt(list, "rows"))
	if len(items) == 0 {
		return ""
	}
	return stringAt(items[0], "metadata", "name") + stringAt(items[0], "object", "metadata", "name")
}
