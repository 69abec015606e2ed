//go:build linux && class

package class

import (
	"encoding/json"
	"net/http"
	"os"
	"strings"
	"syscall"
	"testing"
)

func (s *student) secondTerminal() *student {
	s.t.Helper()
	second := &student{client: s.client}
	second.dial("second")
	second.await(` \$ `)
	return second
}

func (s *student) awaitResponse(path string, body any, status int, want string) {
	s.t.Helper()
	eventually(s.t, path+" to respond with "+want, func() (bool, any) {
		got, text := s.send(path, body)
		return got == status && strings.Contains(text, want), []any{got, text}
	})
}

func TestWorkbenchSecondTerminalFollowsTheLesson(t *testing.T) {
	h := newHub(t, "./week", "2")
	h.kuberow("lesson", "new", "week")
	ada := h.start().join("Ada")
	second := ada.secondTerminal()
	second.expect("mine=kept; kubectl apply -f web.yaml", "created")
	ada.awaitView(`"step":1`)
	ada.expect(`echo "[$mine]"`, `^\[\]$`)
	second.run("kuberow lesson next")
	ada.awaitView("use the menu at the top")

	h.stop(syscall.SIGKILL)
	h.start()
	second = ada.connect().secondTerminal()
	second.expect("echo $mine", "^kept$")
	for _, line := range []string{"exit", "kuberow lesson reset"} {
		second.screen.reset()
		second.press(line + "\r")
		second.await(`(?s)\x1bc.* \$ `)
	}
	second.expect("kubectl get deployments", "No resources")
}

func TestWorkbenchFilesAndApplications(t *testing.T) {
	h := newHub(t).start()
	ada := h.join("Ada")
	largest := strings.Repeat("\x00\xff\r\n", 4<<20)
	ada.must("upload?name=large", []byte(largest))
	ada.awaitResponse("api/upload?name=large", []byte("x"), http.StatusPreconditionFailed, "already exists")
	ada.awaitResponse("api/upload?name=larger", []byte(largest+"x"), http.StatusRequestEntityTooLarge, "16 MiB")
	ada.must("restart", struct{}{})
	if got := ada.connect().must("download?name=large", nil); got != largest {
		t.Errorf("the file came back changed, with %d bytes", len(got))
	}

	site, err := os.ReadFile("testdata/site.yaml")
	check(t, err)
	ada.must("upload?name=site.yaml", site)
	ada.run("k apply -f site.yaml; k create service clusterip empty --tcp 80")
	ada.run("k create ingress shop --rule 'shop.test/*=site:80' --rule '/next.html=site:80'")
	var menu struct {
		Prefix       string
		Applications []struct{ Target, Path string }
	}
	check(t, json.Unmarshal([]byte(ada.must("applications", nil)), &menu))
	wanted := []struct {
		status int
		text   string
	}{{200, "bookshop"}, {200, "Always open"}, {409, "endpoints"}, {200, "bookshop"}}
	if len(menu.Applications) != len(wanted) {
		t.Fatalf("the menu has %+v", menu.Applications)
	}
	for i, a := range menu.Applications {
		ada.awaitResponse(menu.Prefix+a.Target+a.Path, nil, wanted[i].status, wanted[i].text)
	}
	ada.awaitResponse(menu.Prefix+"ingress:default:shop:-/", nil, http.StatusNotFound, "")
	ada.awaitResponse(menu.Prefix+"service:default:gone:80/", nil, http.StatusConflict, "not found")
	ada.expect("kuberow url service/site", "Application tab")
}

// buildExampleImage uses the stand-in of make bin/class-base.tar on a private engine, which has no route out.
func buildExampleImage(t *testing.T, name string) {
	build := []string{"build", "--tag", name, "../../examples/class"}
	if os.Getenv("KUBEROW_REGISTRY") != "" {
		const base = "kuberow.test/debian:13"
		docker(t, "import", "../../bin/class-base.tar", base)
		build = append(build, "--build-arg", "BASE="+base, "--network", "none")
	}
	docker(t, build...)
}

func TestExampleImage(t *testing.T) {
	const name = "kuberow.test/class-tools:1"
	h := newHubOn(t, name)
	buildExampleImage(t, name)
	ada := h.start().join("Ada")
	ada.expect("echo $BASH_VERSION", `^5\.`)
	ada.run("k run website --image nginx --port 80 --expose; k wait --for condition=Ready pod/website")
	ada.expect("curl -s --retry 9 --retry-all-errors $(kuberow url service/website)", "Welcome to nginx")
	ada.expect("k get pod website -o json | jq -r .kind", "^Pod$")
	ada.expect("vim --version | head -1", "Vi IMproved")

	second := ada.secondTerminal()
	second.press("k get pod webs\t")
	second.await("website")
	second.press("\x15curl --retry-all\t") // Ctrl-U clears the line
	second.await("-errors")

	ada.run("k create configmap notes")
	ada.press("KUBE_EDITOR=nano k edit configmap notes\r")
	ada.await("GNU nano")
	ada.press("data:\r\tby: nano\r\x13\x18") // Ctrl-S saves, and Ctrl-X exits
	ada.await(`(?s)configmap/notes edited.* \$ `)
	ada.expect("k get configmap notes -o jsonpath={.data.by}", "^nano$")
}
