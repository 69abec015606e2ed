package clusterenv

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestChangedKubeconfigOfTheUserIsKeptButNotRestored(t *testing.T) {
	for script, want := range map[string]string{
		"cp $KUBECONFIG $MINE/.kube/config": "inner", "rm $MINE/.kube/config": "",
	} {
		user := newUser(t)
		if warnings := runTest(t, user, "touch $MINE/.kube/config"); warnings != "" {
			t.Errorf("the file is unchanged, but got %s", warnings)
		}
		_, path, _ := strings.Cut(runTest(t, user, script), "its earlier content is in ")
		expect(t, user, "cat "+path, "mine")
		expect(t, user, "cat ~/.kube/config 2>/dev/null || true", want)
	}
}

func TestBrokenLinkIsNoKubeconfig(t *testing.T) {
	home, env := enter(t, newUser(t))
	defer home.Close()
	shell(t, env, "ln -sf robot.yaml ~/.kube/config")
	if _, err := home.ChangedKubeconfig(); err == nil {
		t.Error("the next command would get the earlier kubeconfig")
	}
}

func TestKubeconfigIsRecognizedInAnySpelling(t *testing.T) {
	const given = "clusters:\n- name: a\n  cluster:\n    server: https://127.0.0.1:2000\n"
	config := func(server string) string {
		return fmt.Sprintf("clusters: [{name: b, cluster: {server: %s}}]", server)
	}
	for text, want := range map[string]bool{
		config(`"https://127.0.0.1:2000"`): true, config(`'https://127.0.0.1:2000/'`): true,
		`{"clusters": [{"name": "c", "cluster": {"server":"https://127.0.0.1:2000"}}]}`: true,

		config(`"https://127.0.0.1:20001"`): false, "# server: https://127.0.0.1:2000\n": false,
		given + "}": false, "": false,
	} {
		user := newUser(t)
		path := filepath.Join(t.TempDir(), "given")
		home, err := OpenHome(user, Commands{}, t.Output())
		if err != nil || os.WriteFile(path, []byte(given), 0o600) != nil {
			t.Fatal("prepare:", err)
		}
		env, err := Build(user, Cluster{Kubeconfig: path}, home)
		if err != nil {
			t.Fatal(err)
		}
		shell(t, with(env, "TEXT", text), `printf %s "$TEXT" >~/.kube/config`)
		if path, err := home.ChangedKubeconfig(); path == "" || (err == nil) != want {
			t.Errorf("%s: got %q, %v", text, path, err)
		}
		home.Close()
	}
}
