package newcomer

import (
	"os"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

func TestTheShellOfAtStaysOnItsCopy(t *testing.T) {
	u := newUser(t)
	_, stop := u.serve(serveLine)
	defer stop()
	u.run("./kuberow kubectl create configmap mine", "created")
	const startup = `export KUBECONFIG=$HOME/.kuberow/kubeconfig KUBEROW_DATA_DIR=$HOME/.kuberow OWN=setting
PROMPT_COMMAND='export KUBEROW_DATA_DIR=$HOME/.kuberow'
alias kuberow='KUBEROW_DATA_DIR=$HOME/.kuberow kuberow'
`
	for _, name := range []string{".bashrc", ".profile"} {
		e2e.Must(t, os.WriteFile(u.path(name), []byte(startup), 0o600))
	}
	e2e.Must(t, os.Mkdir(u.path("bin"), 0o700))
	e2e.Must(t, os.Symlink(e2e.Kuberow(t), u.path("bin/kuberow")))
	for shell, own := range map[string]string{"bash": "<setting>", "bash -l": "<>", "sh": "<>"} {
		terminal, _ := u.start("env ENV=$HOME/.bashrc ./kuberow at now -- " + shell)
		terminal.Type(`PATH=$PWD/bin:$PATH; kuberow kubectl delete configmap mine; echo "<$OWN>"; exit`)
		if got := terminal.End(); !strings.Contains(got, "read-only") || !strings.Contains(got, own) {
			t.Errorf("%s printed:\n%s", shell, got)
		}
	}
	u.run("./kuberow kubectl get configmaps", "mine")
}
