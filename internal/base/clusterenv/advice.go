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
//
// Call it after the commands have run and before [Home.Close], because they may have created the files that they name.
func (h *Home) Advice(output string, lines ...string) string {
	if h == nil {
		return ""
	}
	if h.mount != nil && namespaceSymptom().MatchString(output) {
		return "Note: commands run in a namespace that hides ~/.kube, where programs such as sudo do not work.\n" +
			"To run them without it, set " + ModeVariable + "=" + modePrivate + "." + seeManual
	}
	if h.private == nil {
		return ""
	}
	s := h.scripts
	if len(lines) > 0 {
		s = readScripts(s.env, Commands{Dir: s.dir, Lines: lines})
	}
	for _, name := range h.namedPaths(s.text + "\n" + strings.ReplaceAll(output, h.dir, "~")) {
		if _, err := os.Lstat(filepath.Join(h.dir, name)); err != nil {
			return fmt.Sprintf("Note: ~ was a private directory without your ~/%s. Messages show that directory as %s.\n"+
				"If a command needs the file, copy it to the working directory, or write %[2]s in place of ~.%s",
				name, h.real, seeManual)
		}
	}
	return ""
}
