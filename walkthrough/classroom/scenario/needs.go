package scenario

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/syntax"

	"kuberow/internal/base/lazyregexp"
	"kuberow/walkthrough/classroom/scenario/format"
	"kuberow/walkthrough/classroom/scenario/markup"
)

// What a scenario needs is found by reading its commands, before any of them runs. That is only a forecast: a branch
// may never be taken, and a name may be in a variable. Results depend on what the simulator reports at run time.

var (
	programName = lazyregexp.New(`^[a-z][a-z0-9_.+-]*$`)
	download    = lazyregexp.New(`^(?:--filename=)?https://([a-z0-9.-]+\.(?:com|dev|io|net|org|sh))(?:/|$)`)
	ownProgram  = lazyregexp.New(`(?:> *\S*bin/|alias +)([\w.-]+)`)

	// A task without a solution names its tools only in prose.
	toolInProse     = lazyregexp.New("`(helm|docker|podman|istioctl|trivy|falco|openssl|dpkg)[ `]")
	manifestInProse = lazyregexp.New("`(https://[^`\\s]+\\.ya?ml)`")
	addOnInProse    = lazyregexp.New(`\bInstall (?:the )?(Calico|Cilium|Flannel|Istio|Linkerd|Falco|cert-manager)\b`)

	downloaders = strings.Fields("curl git helm k kubectl wget")
	builtins    = strings.Fields(`alias bg bind break builtin cd command compgen complete continue dirs disown eval exit
		fg getopts hash help history jobs k logout mapfile popd pushd read readarray return set shift shopt source trap
		type ulimit umask unalias unset wait`)
)

const inText = "the instructions"

// survey maps each program and host to the first place that uses it.
type survey struct {
	programs, hosts map[string]string
	defined         map[string]bool // by the scenario itself
	addOns          map[string]bool
}

func surveyOf(s *format.Scenario) survey {
	found := survey{map[string]string{}, map[string]string{}, map[string]bool{}, map[string]bool{}}
	for _, page := range s.Pages {
		for _, script := range []*format.Script{page.Background, page.Foreground, page.Verify} {
			if script != nil {
				found.read(script.File, script.Source)
			}
		}
		for _, command := range page.Commands() {
			found.read(inText, command)
		}
		for _, block := range page.Text.Blocks {
			if block.Kind == markup.Prose {
				found.readProse(block.Content)
			}
		}
	}
	for _, a := range s.Assets {
		name := path.Base(a.Path)
		found.defined[name] = true
		firstLine, _, _ := bytes.Cut(a.Data, []byte("\n"))
		hasShebang := bytes.HasPrefix(firstLine, []byte("#!")) && bytes.HasSuffix(firstLine, []byte("sh"))
		if hasShebang || path.Ext(name) == ".sh" {
			found.read(name, string(a.Data))
		}
	}
	maps.DeleteFunc(found.programs, func(name, _ string) bool {
		return found.defined[name] || slices.Contains(builtins, name)
	})
	return found
}

func (s survey) read(place, source string) {
	for _, match := range ownProgram().FindAllStringSubmatch(source, -1) {
		s.defined[match[1]] = true
	}
	file, err := parseBash(source)
	if err != nil { // the shell reports it
		return
	}
	syntax.Walk(file, func(node syntax.Node) bool {
		switch node := node.(type) {
		case *syntax.FuncDecl:
			if node.Name != nil {
				s.defined[node.Name.Value] = true
			}
		case *syntax.CallExpr:
			s.readCommand(place, wordsOf(node))
		}
		return true
	})
}

func (s survey) readProse(text string) {
	for _, match := range toolInProse().FindAllStringSubmatch(text, -1) {
		s.readCommand(inText, match[1:])
	}
	for _, match := range manifestInProse().FindAllStringSubmatch(text, -1) {
		s.readCommand(inText, []string{"kubectl", match[1]})
	}
	for _, match := range addOnInProse().FindAllStringSubmatch(text, -1) {
		s.addOns[match[1]] = true
	}
}

func (s survey) readCommand(place string, words []string) {
	if len(words) == 0 || !programName().MatchString(words[0]) {
		return
	}
	if showsCertificate(words) {
		return
	}
	if s.programs[words[0]] == "" {
		s.programs[words[0]] = place
	}
	if !slices.Contains(downloaders, words[0]) {
		return
	}
	for _, word := range words[1:] {
		match := download().FindStringSubmatch(word)
		isPublic := match != nil && !strings.Contains(match[1], "example.") // the usual host of an Ingress
		if isPublic && s.hosts[match[1]] == "" {
			s.hosts[match[1]] = place
		}
	}
}

// showsCertificate reports whether a command is the one use of openssl that a node simulates.
func showsCertificate(words []string) bool {
	displays := slices.Contains(words, "-text") || slices.Contains(words, "-noout")
	return displays && words[0] == "openssl" && words[1] == "x509"
}

// unmetNeeds returns what a scenario uses that the cluster lacks.
func (c *cluster) unmetNeeds(ctx context.Context, s *format.Scenario) (needs []string, err error) {
	if !strings.HasPrefix(s.Image, "kubernetes") {
		needs = append(needs, fmt.Sprintf("the image %s (%s); it gets a Kubernetes node instead", s.Image, format.IndexFile))
	}
	found := surveyOf(s)
	if len(found.programs) > 0 {
		names := strings.Join(slices.Sorted(maps.Keys(found.programs)), " ")
		missing, err := c.exec(ctx, format.ControlPlane, "not-simulated $(cat)", []byte(names))
		if err != nil {
			return nil, fmt.Errorf("look for the scenario's programs: %w", err)
		}
		if found.programs["openssl"] != "" { // the node has it, but not for this use
			missing += " openssl"
		}
		for _, name := range slices.Sorted(strings.FieldsSeq(missing)) {
			needs = append(needs, fmt.Sprintf("the program %s (%s)", name, found.programs[name]))
		}
	}
	for _, host := range slices.Sorted(maps.Keys(found.hosts)) {
		needs = append(needs, fmt.Sprintf("a download from %s (%s)", host, found.hosts[host]))
	}
	for _, name := range slices.Sorted(maps.Keys(found.addOns)) {
		needs = append(needs, fmt.Sprintf("the add-on %s (%s)", name, inText))
	}
	return needs, nil
}
