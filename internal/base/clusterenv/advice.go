package clusterenv

import (
	"fmt"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

const seeManual = "\nSee kuberow docs environment."

// namespaceSymptom matches the errors of sudo, pkexec, snaps, Podman, SSH and rm that the mount causes.
var namespaceSymptom = lazyregexp.New(`owned by uid|uid is not 0|setuid|snap-confine|newuidmap|` +
	`Bad owner or permissions|\.kube\b.*resource busy|cross-device.*\.kube`)

// Advice returns a note for a command that has failed, or "" if nothing points to the Home as the cause.
func (h *Home) Advice(output string) string {
	switch {
	case h == nil:
		return ""
	case h.private != nil: // any program may have looked for a file of the user's
		return h.privateAdvice()
	case h.links != nil:
		return h.linksAdvice(output)
	case namespaceSymptom().MatchString(output):
		return "Note: commands run in a namespace that hides ~/.kube, where programs such as sudo do not work.\n" +
			"To hide it in another way, set " + ModeVariable + "=" + h.fallback + "." + seeManual
	}
	return ""
}

// Caveat is like [Home.Advice], for commands that have succeeded with an unexpected result.
func (h *Home) Caveat() string {
	if h == nil || h.private == nil {
		return h.Advice("")
	}
	if h.namedPaths(h.scripts.text) != nil {
		return h.privateAdvice()
	}
	return ""
}

func (h *Home) privateAdvice() string {
	return fmt.Sprintf("Note: ~ was a private directory without your files, because %v.\n"+
		"If a command needs one, copy it next to the test, or write %s in place of ~.\n"+
		"%s=real gives commands your home directory, with the clusters in its .kube.%s",
		h.reason, h.real, ModeVariable, seeManual)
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
