package killercoda

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kuberow/walkthrough/classroom/play/typist"
)

// listeners returns the addresses of a process's listening TCP sockets and unconnected UDP sockets.
func (u user) listeners(pid int) (addresses []string) {
	descriptors, err := filepath.Glob(fmt.Sprintf("/proc/%d/fd/*", pid))
	u.check(err)
	own := map[string]bool{}
	for _, descriptor := range descriptors {
		target, _ := os.Readlink(descriptor) // it may be closed by now
		own[target] = true
	}
	for protocol, listening := range map[string]string{"tcp": "0A", "udp": "07"} {
		table, err := os.ReadFile("/proc/net/" + protocol)
		u.check(err)
		for line := range strings.Lines(string(table)) {
			if fields := strings.Fields(line); fields[3] == listening && own["socket:["+fields[9]+"]"] {
				addresses = append(addresses, protocol+" "+fields[1])
			}
		}
	}
	slices.Sort(addresses)
	return slices.Compact(addresses)
}

func TestScenarioOpensNoHostPort(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.writeScenario("demo", step{verify: "false"})
	program := u.command("lesson", "./demo")
	shell := terminal{u, typist.Sit(t, program)}
	shell.prompt()
	before := u.listeners(program.Process.Pid)
	shell.enter("k run web --image=nginx --port=80 --expose; k wait --for=condition=Ready --timeout=3m pod/web", "met")
	shell.enter("k expose pod web --name=tcp --type=LoadBalancer --port=25432 --target-port=80", "exposed")
	shell.enter("k expose pod web --name=udp --type=LoadBalancer --port=25353 --protocol=UDP", "exposed")
	shell.enter("k create ingress web --rule='web.example/*=web:80,tls'", "created")
	shell.enter("k create --raw '/urls?service=web' -f - </dev/null", "opens no ports")
	shell.enter("port=$(k get service tcp -o jsonpath='{..nodePort}')")
	shell.enter("until curl -s $(sed s/PORT/$port/ /etc/killercoda/host); do sleep 0.2; done", "Welcome to nginx")
	shell.enter("k port-forward pod/web 28080:80 >/dev/null & until curl -s localhost:28080; do sleep 0.2; done",
		"nginx")
	if after := u.listeners(program.Process.Pid); len(before) == 0 || !slices.Equal(before, after) {
		t.Errorf("the listeners changed from %q to %q", before, after)
	}
	if strings.Contains(shell.Screen.String(), "from the host") {
		t.Errorf("a hint recommends a port of the host:\n%s", &shell.Screen)
	}
	shell.enter("kuberow url service/web", "use curl here")
	shell.leave()
}

func TestScriptReachesNeitherEditorNorTerminal(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	u.write("editor", `echo edited >>"$1"`)
	u.writeScenario("demo", step{verify: "false", foreground: `cat >>~/.bashrc <<'END'
printf 'before\033]52;c;eA==\033\\\033Pq\033\\after\n'
vi notes; vi notes
alias open=vi
END`})
	program := u.command("lesson", "./demo")
	program.Env = append(program.Env, "VISUAL=sh "+filepath.Join(u.home, "editor"))
	shell := terminal{u, typist.Sit(t, program)}
	u.want(shell.Until("[y/N] "), "open /root/notes in your editor?")
	shell.enter("", "the editor was not opened")
	u.want(shell.Screen.String(), "beforeafter")
	shell.enter("vi notes; echo edits: $(wc -l <notes)", "edits: 1")
	shell.Type("open notes; echo edits: $(wc -l <notes)")
	shell.Until("[y/N] ")
	shell.enter("y", "edits: 2")
	shell.leave()
}

func TestNodesAreAsSmallAsKillercodas(t *testing.T) {
	t.Parallel()
	u := newUser(t)
	for range 2 { // the second time resumes
		shell := u.open("./kiosk")
		shell.prompt()
		shell.enter("k get nodes -o jsonpath='{..allocatable.cpu} {..allocatable.memory}'; echo",
			"1 1 2097536Ki 1846656Ki")
		shell.enter("k get pods -n kube-system -o jsonpath='{..spec..requests.cpu}'; echo", "50m 25m 50m 25m 25m")
		shell.enter("ssh node01 cat /etc/killercoda/host", "http://node01:PORT")
		shell.leave()
	}
}
