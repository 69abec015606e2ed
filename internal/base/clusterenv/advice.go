package clusterenv

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

const seeManual = "\nSee kuberow docs environment."

// namespaceSymptom matches the errors of sudo, pkexec, snaps, Podman, SSH and rm that the mount causes.
var namespaceSymptom = lazyregexp.New(`owned by uid|uid is not 0|setuid|snap-confine|newuidmap|` +
	`Bad owner or permissions|\.kube\b.*resource busy|cross-device.*\.kube`)

// Advice returns a note for a command that has failed, or "" if nothing points to the Home as the cause. The output
// must be as the command wrote it. lines say which of the commands failed, if the caller knows.
func (h *Home) Advice(output string, lines ...string) string {
	if h == nil {
		return ""
	}
	s := h.scripts
	if len(lines) > 0 {
		s = readScripts(s.env, Commands{Dir: s.dir, Lines: lines})
	}
	switch {
	case h.private != nil:
		return h.privateAdvice(s.text + "\n" + strings.ReplaceAll(output, h.dir, "~"))
	case h.links != nil:
		return h.linksAdvice(output)
	case namespaceSymptom().MatchString(output):
		return "Note: commands run in a namespace that hides ~/.kube, where programs such as sudo do not work.\n" +
			"To hide it in another way, set " + ModeVariable + "=" + h.fallback + "." + seeManual
	}
	return ""
}

// privateAdvice names the first file in a text that the user has, and that the private home lacks.
func (h *Home) privateAdvice(text string) string {
	for _, name := range h.namedPaths(text) {
		if _, err := os.Lstat(filepath.Join(h.dir, name)); err == nil {
			continue
		}
		return fmt.Sprintf("Note: ~ was a private directory without your ~/%s, because %v.\n"+
			"Messages show that directory as %[3]s.\n"+
			"If a command needs the file, copy it next to the test, or write %[3]s in place of ~.\n"+
			"%[4]s=real gives commands your home directory, with the clusters in its .kube.%[5]s",
			name, h.reason, h.real, ModeVariable, seeManual)
	}
	return ""
}

func (h *Home) linksAdvice(output string) string {
	output = strings.ReplaceAll(h.RealPaths(output), h.real, "~")
	for _, name := range namedEntries(output + "\n" + h.scripts.text) {
		if h.userHas(name) {
			return fmt.Sprintf("Note: the commands see ~/%s as a symbolic link, because %v.\n"+
				"If that is the cause, add /. to a directory's path, copy with cp -L, or set %s=real.%s",
				name, h.reason, ModeVariable, seeManual)
		}
	}
	return ""
}
