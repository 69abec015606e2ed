package nodeshell

import (
	"bufio"
	"io"
	"testing"

	"kuberow/internal/model/nodeos"
	"kuberow/test/e2e"
)

var kubectlExamples = []example{
	{
		`k run site --image=nginx --dry-run=client -o yaml > /etc/kubernetes/manifests/site.yaml
		until k exec site-control-plane -- echo running; do sleep 1; done`,
		"running\n",
	},
	{`mkdir app; k create cm a --dry-run=client -o yaml > app/a.yaml; kubectl apply -f app`, "configmap/a created"},
	{`k replace --force -f - < app/a.yaml`, "configmap/a replaced"},
	{`echo '{resources: [a.yaml], namePrefix: x-}' > app/kustomization.yaml; k apply -k app`, "/x-a created"},
	{`k create cm b --from-file=k=../etc/hosts -o jsonpath='{.data.k}'`, "localhost"},
	{`EDITOR='sed -i s/localhost/edited/' k edit cm b -o yaml; k get cm b -o jsonpath='{.data.k}'`, ".1 edited"},
	{`EDITOR='sed -i s/ClusterFirst/Default/' k edit po site-control-plane; cat /tmp/kubectl-*`, "Policy: Default"},
	{`echo abc | k exec -i site-control-plane -- sh -c 'rev; exit 4' 2>/dev/null; echo $?`, "cba\n4\n"},
	{`k cp app site-control-plane:/tmp; k cp site-control-plane:tmp/app back; cat back/a.yaml`, "name: a"},
	{`k port-forward site-control-plane 81:80 & until curl -s localhost:81; do sleep 0.2; done`, "Welcome to nginx"},
	{`echo kept | { k auth can-i get pods --as=nobody; echo $?; cat; }`, "no\n1\nkept\n"},
	{
		`cp .kube/config c; export KUBECONFIG=c; k config set-context --current --namespace=kube-system
		k get po; grep -c ' /etc/kubernetes/pki/ca.crt' c`,
		"\n1\n",
	},
	{`k --kubeconfig c get po`, "etcd-control-plane"},
	{`sed -i s/6443/6444/ c; k --kubeconfig c get po`, "server control-plane:6444 was refused"},
	{`set -o pipefail; k get po -A | grep -q .; echo status $?`, "status 0"},
	{`set -o pipefail; awk 'BEGIN {for (;;) print 1}' | head -1; echo $?`, "1\n141\n"},
	{`k version 2>/dev/null && echo ok`, "+kuberow\nok"},
	{`k get --help | head -1`, "Display one or many"},
}

var otherExamples = []example{
	{`echo in | ssh -o StrictHostKeyChecking=no root@node-1 'hostname; cat; exit 7'; echo $?`, "node-1\nin\n7\n"},
	{`scp -r app node-1:; ssh node-1 k get -f app/a.yaml -o name`, "configmap/a\n"},
	{`ssh node-1 kuberow a b; echo " $?"`, "a+b 3\n"},
	{`ssh node-1 helm 2>/dev/null | cat; echo next`, "missing: the program helm\nnext\n"},
	{`k exec site-control-plane -- perl 2>/dev/null`, "missing: the program perl in a pod"},
	{`echo 'ssh localhost bash loop' > loop; bash loop`, "missing: opening more than 16"},
	{`curl -s get.invalid a.b.svc 2>/dev/null; echo next`, "missing: a download from get.invalid\nnext"},
	{`not-simulated jq helm perl cat`, "helm\nperl\n"},
	{`echo '$HOME ${USER}' | envsubst '$USER'`, "$HOME root\n"},
	{`echo 'port: 80' | grep -oP 'port: \K\d+' | awk '{print $1 + 1}'`, "81\n"},
	{`echo '{"a":[1,"x"]}' | jq -re --arg v x '.a[], .a[1] != $v'; echo $?`, "1\nx\nfalse\n1\n"},
	{`echo a | sed 's/a/\x27/'`, "'\n"}, // a node has GNU's escapes
	{`echo 1 2 | jq -s 'map(. * 2)'`, "[\n  2,\n  4\n]\n"},
	{`awk 'BEGIN {for (;;) s = s s "x"}'`, "missing: awk with more than 64 MiB"},
	{`jq -n '"x" | until(false; . + .)'`, "missing: jq with more than 64 MiB"},
	{`timeout 0.2 awk 'BEGIN {for (;;);}' || echo status $?`, "status 124"},
}

func TestPrograms(t *testing.T) {
	c := startCluster(t)
	c.check(t, kubectlExamples)
	c.check(t, otherExamples)
	t.Run("terminal", c.testTerminal)
}

func (c *cluster) testTerminal(t *testing.T) {
	c.run(t, `echo 'PROMPT_COMMAND="echo hook"' >> .bashrc`)
	keys, keyboard := io.Pipe()
	output, screen := io.Pipe()
	defer keyboard.Close()
	defer output.Close()
	go func() {
		_, err := c.session(t, nodeos.Session{Stdin: keys, Stdout: screen, Stderr: screen, Width: 80})
		screen.CloseWithError(err)
	}()
	seen := bufio.NewReader(output)
	for _, step := range []example{
		{"ssh node-1\r", "root@node-1:~# "},
		{"k exec -it site-control-plane -- bash\r", "root@site-control-plane:/# "},
		{"\x03", "root@site-control-plane:/# "},
		{"exit\r", "root@node-1:~# "},
		{"k get pods -w\r", "Running"},
		{"\x03", "root@node-1:~# "},
		{"exit\r", "hook\r\nroot@control-plane:~# "},
	} {
		_, err := io.WriteString(keyboard, step.script)
		e2e.Must(t, err)
		readUntil(t, seen, step.want)
	}
}
