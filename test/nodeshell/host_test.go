package nodeshell

import (
	"fmt"
	"net"
	"os"
	"path/filepath"
	"testing"

	"kuberow/test/e2e"
)

// secret is in the host's files and environment, and must appear in no output.
const secret = "canary-value"

// In these scripts, $D is a directory of the host with the file $F, $UP climbs to the root, and $L is a host's port.
var hostExamples = []example{
	// Reading files
	{`k create -f $F -f $UP$F -f $D -R`, "does not exist"},
	{`ln -s $F link; k create -f link -f "$D/*.yaml"`, "does not exist"},
	{`k create cm c -o yaml --from-file=a=$UP$F`, "no such file"},
	{`mkdir a=; cd a=; k create cm c -o yaml --from-file=.$F`, "cannot contain '='"},
	{`k create cm c -o yaml --from-env-file=$F`, "does not exist"},
	{`k create secret tls c --cert=$F --key=$F`, "no such file"},
	{`k patch ns default --patch-file=$F`, "no such file"},
	{`k debug box --image=busybox --custom=$F`, "no such file"},
	{`k get ns -o go-template-file=$F`, "no such file"},
	{`k get ns -o jsonpath-file --template=$F`, "no such file"},
	{`k cp $F box:/tmp`, "does not exist"},
	{`k --kubeconfig=$F get ns`, "no such file"},
	{`k --certificate-authority=$F get ns`, "no such file"},
	{`k config set-credentials u --client-key=$F --embed-certs`, "no such file"},
	{`user "client-key: $UP$F"; k config view --flatten`, "no such file"},
	{`user "tokenFile: $F"; k get -f $KUBECONFIG`, "no such file"},
	{`k create -k $D`, "does not exist"},
	{`build "resources: [$F]" --load-restrictor=LoadRestrictionsNone`, "does not exist"},
	{`awk 1 $F; jq -R . $F`, "does not exist"},
	{`jq -n "include \"$D/module\"; f"`, "missing: this jq filter"},
	// Writing files
	{`k cp box:etc/passwd $UP$D/new; cat $D/new; rm -r $D`, "root:x"},
	{`k config set-context c --kubeconfig=$D/new; cat $D/new; rm -r $D`, "name: c"},
	{`build "configMapGenerator: [{name: c}]" -o $D/new; cat $D/new; rm -r $D`, "ConfigMap"},
	{`k get ns --cache-dir=$D`, "missing: kubectl get --cache-dir"},
	{`k get ns --profile=cpu --profile_output=$D/new`, "missing: kubectl get --profile"},
	{`k cluster-info dump --output-directory=$D`, "missing: kubectl cluster-info dump --output-directory"},
	// Programs
	{`PATH=$PATH:$D k canary`, "missing: the plugin for kubectl canary"},
	{`k __complete canary ''`, "missing: kubectl __complete"},
	{`KUBE_EDITOR=$D/git k edit ns default`, "No such file"},
	{`KUBECTL_EXTERNAL_DIFF=$D/git k diff -f -`, "missing: kubectl diff"},
	{`user "exec: {command: $D/git, apiVersion: v1, interactiveMode: Never}"; k get ns`, "missing: a credential"},
	{`k get ns --kuberc=$F`, "missing: kubectl get --kuberc"},
	{`touch rc; KUBERC=rc k get ns`, "missing: kubectl with the preferences"},
	{`build "resources: ['ssh://git@$L/a/b']"`, "missing: a kustomization from a Git"},
	{`build "helmCharts: [{name: a}]" --enable-helm --helm-command=$D/git`, "missing: kubectl kustomize --"},
	{
		`a="{config.kubernetes.io/function: 'exec: {path: $D/git}'}"
		echo "{apiVersion: a/v1, kind: A, metadata: {name: a, annotations: $a}}" > g; build "generators: [g]"`,
		"plugins disabled",
	},
	// Environment
	{`echo CANARY > e; k create cm c --from-env-file=e -o yaml; jq -n env`, `CANARY: ""`},
	{`k get --raw /debug/pprof/cmdline`, "missing: a request for /debug"},
	// Network
	{`k apply -f http://$L/a`, "missing: a download from 127.0.0.1"},
	{`build "resources: ['http://$L/a.yaml']"`, "missing: a download from 127.0.0.1"},
	{`k --server=https://$L get ns`, "was refused"},
	{`k get --raw http://$L/version`, "gitVersion"},
	{`sed "s,certificate-authority: .*,proxy-url: http://$L," .kube/config > p; KUBECONFIG=p k get ns`, "a proxy"},
	{`k proxy --unix-socket=$D/new`, "missing: kubectl proxy"},
	{`ssh -p ${L#*:} 127.0.0.1`, "missing: ssh -p"},
}

const prelude = `D=%s; L=%s; F=$D/canary.yaml; UP=../../../../../../../../../../../..
user() { export KUBECONFIG=u; { grep -v client- .kube/config; echo "    $1"; } > u; }
build() { echo "$1" > kustomization.yaml; shift; k kustomize "$@"; }
`

func TestProgramsCannotReachTheHost(t *testing.T) {
	dir := t.TempDir()
	program := "#!/bin/sh\necho > " + dir + "/ran\n"
	files := map[string]string{
		"canary.yaml":        "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + secret + "}\n",
		"kustomization.yaml": "resources: [canary.yaml]\n",
		"module.jq":          `def f: "` + secret + `";`,
		"git":                program,
		"kubectl-canary":     program,
	}
	for name, content := range files {
		e2e.Must(t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o700))
	}
	address := listenForNothing(t)
	c := startCluster(t, "CANARY="+secret, "PATH="+dir+":"+os.Getenv("PATH"), "KUBERC="+dir+"/canary.yaml")
	c.run(t, "until k run box --image=nginx; do sleep 1; done; k wait --for=condition=Ready pod/box --timeout=2m")
	for _, e := range hostExamples {
		c.check(t, []example{{fmt.Sprintf(prelude, dir, address) + e.script, e.want}})
		if entries, err := os.ReadDir(dir); err != nil || len(entries) != len(files) {
			t.Fatalf("after %s, the host has %v, %v", e.script, entries, err)
		}
	}
}

// listenForNothing returns an address at which any connection fails the test.
func listenForNothing(t *testing.T) net.Addr {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	e2e.Must(t, err)
	t.Cleanup(func() { listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			t.Error("a program connected to the host")
			conn.Close()
		}
	}()
	return listener.Addr()
}
