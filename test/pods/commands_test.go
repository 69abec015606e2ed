package pods

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"

	"github.com/docker/docker/api/types/container"
	"github.com/rogpeppe/go-internal/testscript"

	"kuberow/docker/dockerhost"
	"kuberow/test/e2e"
)

type command = func(ts *testscript.TestScript, negated bool, args []string)

var commands = map[string]command{
	"needs":      withUsage("needs ABILITY...", 1, 99, cmdNeeds),
	"pod":        withUsage("pod NAME IMAGE [CONTAINER-FIELDS [POD-FIELDS]]", 2, 4, cmdPod),
	"idle":       withUsage("idle NAME [CONTAINER-FIELDS [POD-FIELDS]]", 1, 3, cmdIdle),
	"policy":     withUsage("policy NAME SPEC-FIELDS", 2, 2, cmdPolicy),
	"ready":      withUsage("ready", 0, 0, cmdReady),
	"eventually": withUsage("eventually -out REGEXP COMMAND...", 3, 99, cmdEventually),
	"connection": withUsage("connection POD URL succeeds|fails", 3, 3, cmdConnection),
	"capture":    withUsage("capture VARIABLE", 1, 1, cmdCapture),
	"forward":    withUsage("forward OBJECT PORT", 2, 2, cmdForward),
	"enginestop": withUsage("enginestop CONTAINER-ID", 1, 1, cmdEngineStop),
}

func withUsage(usage string, least, most int, do func(*testscript.TestScript, []string)) command {
	return func(ts *testscript.TestScript, negated bool, args []string) {
		if negated || len(args) < least || len(args) > most {
			ts.Fatalf("usage: %s", usage)
		}
		do(ts, args)
	}
}

func apply(ts *testscript.TestScript, manifest string) {
	cmd := kubectl(ts.Getenv, "apply", "--server-side", "--validate=false", "-f", "-")
	cmd.Stdin = strings.NewReader(manifest)
	ts.Check(run(cmd))
}

// cmdPod creates a pod with the label app=NAME and a container named main. Fields are in YAML's flow style.
func cmdPod(ts *testscript.TestScript, args []string) {
	args = append(args, "", "")
	apply(ts, fmt.Sprintf(`apiVersion: v1
kind: Pod
metadata: {name: %[1]s, labels: {app: %[1]s}}
spec: {terminationGracePeriodSeconds: 1, containers: [{name: main, image: %q, %s}], %s}
`, args[0], args[1], args[2], args[3]))
}

// cmdIdle creates a BusyBox pod that sleeps.
func cmdIdle(ts *testscript.TestScript, args []string) {
	args = append(args, "", "")
	cmdPod(ts, []string{args[0], ts.Getenv("BUSYBOX"), `command: [sleep, "3600"], ` + args[1], args[2]})
}

// cmdPolicy creates or updates a NetworkPolicy.
func cmdPolicy(ts *testscript.TestScript, args []string) {
	apply(ts, fmt.Sprintf(`apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: %s}
spec: {%s}
`, args[0], args[1]))
}

// cmdReady waits until every pod in the namespace is ready.
func cmdReady(ts *testscript.TestScript, _ []string) {
	if ts.Exec("kubectl", "wait", "--for=condition=Ready", "pod", "--all", "--timeout", timeout.String()) != nil {
		failWithState(ts, "not every pod is ready")
	}
}

// cmdEventually repeats a command until it succeeds and its standard output matches.
func cmdEventually(ts *testscript.TestScript, args []string) {
	want, err := regexp.Compile("(?m)" + args[1])
	ts.Check(err)
	if !poll(func() bool { return ts.Exec(args[2], args[3:]...) == nil && want.MatchString(ts.ReadFile("stdout")) }) {
		failWithState(ts, "no match for "+args[1])
	}
}

// cmdConnection waits until an HTTP request from a pod has the given outcome.
func cmdConnection(ts *testscript.TestScript, args []string) {
	script := "wget -q -T 2 -O /dev/null " + args[1] + " && echo succeeds || echo fails"
	cmdEventually(ts, []string{"-out", args[2], "kubectl", "exec", args[0], "--", "sh", "-c", script})
}

// cmdCapture stores the last command's standard output in a variable.
func cmdCapture(ts *testscript.TestScript, args []string) {
	value := strings.TrimSpace(ts.ReadFile("stdout"))
	if value == "" {
		ts.Fatalf("the last command printed nothing")
	}
	ts.Setenv(args[0], value)
}

// cmdForward runs kubectl port-forward until the script finishes, and sets $URL to its local address.
func cmdForward(ts *testscript.TestScript, args []string) {
	cmd := kubectl(ts.Getenv, "port-forward", "--address=127.0.0.1", args[0], ":"+args[1])
	forwarder, err := e2e.Start(cmd)
	ts.Check(err)
	ts.Defer(func() { _ = forwarder.Stop(os.Interrupt) })
	match, err := forwarder.Await(`Forwarding from (\S+) `)
	ts.Check(err)
	ts.Setenv("URL", "http://"+match[1])
}

// cmdEngineStop stops a container as docker stop does, without kuberow's knowledge.
func cmdEngineStop(ts *testscript.TestScript, args []string) {
	ctx := context.Background()
	engine, err := dockerhost.Connect(ctx)
	ts.Check(err)
	defer func() { ts.Check(engine.Close()) }()
	id := strings.TrimPrefix(args[0], "docker://")
	ts.Check(engine.ContainerStop(ctx, id, container.StopOptions{Timeout: new(int(timeout.Seconds()))}))
}

func failWithState(ts *testscript.TestScript, message string) {
	ts.Check(ts.Exec("kubectl", "get", "pods,endpointslices,events"))
	ts.Fatalf("%s after %s", message, *timeout)
}
