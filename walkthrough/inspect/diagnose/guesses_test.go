package diagnose

import (
	"fmt"
	"go/scanner"
	gotoken "go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// A guess is a part of a report that the rows do not prove, or a remedy.
type guess struct {
	text   string // as the source and the report have it
	unless string // the fact that contradicts it

	objects        []string // make diagnose print it
	earlier, later []string // add the fact, as writes before and after those
}

// guesses lists everything that diagnose guesses or advises. TestEveryGuessIsListed keeps it complete.
func guesses() []guess {
	return slices.Concat(probeGuesses(), crashGuesses(), workloadGuesses(), serviceGuesses(), otherGuesses())
}

// untriedGuesses are listed with the fact that diagnose checks first, but have no pair of cases here. Most need a
// running cluster, a log or a search of the past.
var untriedGuesses = map[string]string{
	"likely fails as a result":       "the client never worked, or had a change of its own",
	"the new image is the likely":    "the digest is the same, or a write explains more",
	"The pods likely need":           "the network model lets the connection pass",
	"The proxy likely cannot reach":  "the network model lets the connection pass",
	"No rule allows other namespace": "the network model lets the connection pass",
	"selector likely matches too":    "all endpoints have the port, or none",
	"binding is likely incomplete":   "a role now allows the request",
	"so the pods likely use the API": "the token was always turned off",
	"likely rejects their tokens":    "the pod is newer than the account, or its token has been renewed",
	"connections to it likely fail":  "the Service has its address again, or the container has started since",
	"likely this error is out of":    "nothing that admission reads has changed since",
	"The claim was likely meant for": "a client chose the claim's class, or the volume is much older",
	"Its port is likely taken":       "the node has its own ports",
	"likely cannot propagate mounts": "the node has its own disk",
	"--separate-nodes gives each":    "the node has its own disk and ports",
}

// harmless are the phrases that suspect no object or field, so that no fact can contradict them. They keep a finding
// from counting as certain, or repeat the condition or the advice of an error.
var harmless = []string{
	"ts log likely says why", "which likely means that", "If it is not restarted, create the pod again",
	"To continue without it", "Set imagePullPolicy: IfNotPresent", "has been installed, but likely does not run",
	"The pods likely still need",
}

const (
	running = `state: {running: {startedAt: "2026-01-10T11:00:00Z"}}`
	worked  = `ready: true, started: true, imageID: "sha256:1", ` + running
)

// pod returns a pod with one container. A second document for it replaces both lists.
func pod(spec, status string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: p}, spec: {nodeName: n1, restartPolicy: Always,
		containers: [{name: c, image: app, %s}]}, status: {phase: Running, containerStatuses: [{name: c, %s}]}}`,
		spec, status)
}

func document(apiVersion, kind, name, fields string) string {
	return fmt.Sprintf(`{apiVersion: %s, kind: %s, metadata: {name: %s}, %s}`, apiVersion, kind, name, fields)
}

func event(about, reason, message, fields string) string {
	return document("v1", "Event", "p."+strings.ToLower(reason), fmt.Sprintf(
		`involvedObject: {uid: %s, fieldPath: "spec.containers{c}"}, reason: %s, message: %q, %s`,
		about, reason, message, fields))
}

// ranBefore is a guess about a container that is contradicted if the same spec has worked.
func ranBefore(text, spec, status string, others ...string) guess {
	return guess{
		text: text, unless: "the same spec has worked",
		objects: append(others, pod(spec, status)), earlier: []string{pod(spec, worked)},
	}
}

func probeGuesses() []guess {
	const http = `readinessProbe: {httpGet: {path: /, port: 80}}`
	unready := func(text, spec, failure string) guess {
		return ranBefore(text, spec, "ready: false, "+running,
			event("Pod/p", "Unhealthy", "Readiness probe failed: "+failure, ""))
	}
	const liveness = `livenessProbe: {tcpSocket: {port: 80}, periodSeconds: 10, failureThreshold: 3}`
	killed := event("Pod/p", "Killing", "Container c failed liveness probe, will be restarted",
		`count: 1, lastTimestamp: "2026-01-10T11:58:05Z"`)
	return []guess{
		unready("The path is likely wrong", http, "HTTP probe failed with statuscode: 404"),
		unready("The program likely cannot serve requests", http, "HTTP probe failed with statuscode: 500"),
		unready("The port is likely wrong", http+", ports: [{containerPort: 81}]", "connection refused"),
		unready("The program likely listens on another port", http, "connection refused"),
		unready("The probe is likely wrong, or the program is not", http, "timeout"),
		unready("The command is likely wrong", `readinessProbe: {exec: {command: [check]}}`, "connection refused"),
		ranBefore("The probe is likely wrong, or ", liveness, crashed("exitCode: 137"), killed),
		{
			text: "The probe is likely wrong, or ", unless: "the probe ended an earlier run, and not the last",
			objects: []string{killed, pod(liveness, crashed("exitCode: 1"))},
			later:   []string{document("v1", "Event", "p.killing", `lastTimestamp: "2026-01-10T11:50:00Z"`)},
		},
		{
			text: "It likely waits for service/", unless: "the Service exists",
			objects: []string{document("v1", "Pod", "p", `spec: {initContainers: [{name: c,
				command: [sh, -c, "until nslookup db; do sleep 1; done"]}]},
				status: {phase: Pending, initContainerStatuses: [{name: c, `+running+`}]}`)},
			later: []string{document("v1", "Service", "db", "")},
		},
		{
			text: "It is likely a sidecar", unless: "the same command has completed",
			objects: []string{document("v1", "Pod", "p", `spec: {restartPolicy: Never,
				containers: [{name: a}, {name: c}]},
				status: {phase: Running, containerStatuses: [{name: c, `+running+`},
				{name: a, state: {terminated: {exitCode: 0, finishedAt: "2026-01-10T11:00:00Z"}}}]}`)},
			earlier: []string{document("v1", "Pod", "p", `spec: {containers: [{name: c}]},
				status: {phase: Succeeded, containerStatuses: [{name: c}]}`)},
		},
	}
}

// crashed returns the status of a container whose last run took five seconds.
func crashed(end string) string {
	return `restartCount: 3, state: {waiting: {reason: CrashLoopBackOff}}, lastState: {terminated: {` + end +
		`, startedAt: "2026-01-10T11:58:00Z", finishedAt: "2026-01-10T11:58:05Z"}}`
}

func crashGuesses() []guess {
	notStarted := func(message string) string {
		return crashed(`exitCode: 128, reason: StartError, message: "` + message + `"`)
	}
	killed := crashed("exitCode: 137, reason: OOMKilled")
	podLimit := document("v1", "Pod", "p", "spec: {resources: {limits: {memory: 1Mi}}}")
	return []guess{
		ranBefore(" is likely too low", "resources: {limits: {memory: 1Mi}}", killed),
		{
			text: "its node is likely short of memory", unless: "the pod has a limit",
			objects: []string{pod("", killed)}, later: []string{podLimit},
		},
		ranBefore("The command is likely misspelled", "command: [a]", notStarted("exec: a: not found")),
		ranBefore("Its spec is likely wrong", "command: [a]", notStarted("cannot mount")),
		{
			text: "The file is likely not executable", unless: "the runtime names another error",
			objects: []string{pod("", notStarted("exec: a: permission denied"))},
			later:   []string{pod("", notStarted("exec: a: not found"))},
		},
		ranBefore("The hook is likely wrong", "lifecycle: {postStart: {exec: {command: [a]}}}",
			crashed("exitCode: 137"), event("Pod/p", "FailedPostStartHook", "PostStartHook failed", "")),
		ranBefore("It likely lacks a command that keeps running", "", crashed("exitCode: 0")),
		ranBefore("A task that ends belongs in a Job", "command: [a]", crashed("exitCode: 0")),
		ranBefore("The name is likely wrong", "",
			`state: {waiting: {reason: ErrImagePull, message: 401 Unauthorized}}`),
	}
}

func workloadGuesses() []guess {
	const volume = `spec: {volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]}, status: {phase: Pending}`
	outdated := []string{
		document("apps/v1", "StatefulSet", "db",
			`spec: {updateStrategy: {type: RollingUpdate}}, status: {updateRevision: b}`),
		`{apiVersion: v1, kind: Pod, status: {phase: Running},
			metadata: {name: db-0, labels: {controller-revision-hash: a}, ownerReferences: [{uid: StatefulSet/db}]}}`,
	}
	const belowPartition = "the pod is below the partition"
	partition := []string{
		document("apps/v1", "StatefulSet", "db", "spec: {updateStrategy: {rollingUpdate: {partition: 1}}}"),
	}
	denied := document("rbac.authorization.k8s.io/v1", "ClusterRole", "other", "")
	return []guess{
		{
			text: " is likely not running, or not authorized", unless: "the scheduler has chosen a node for a claim",
			objects: []string{document("v1", "Pod", "p", volume)},
			later: []string{`{apiVersion: v1, kind: PersistentVolumeClaim, status: {phase: Pending},
				metadata: {name: data, annotations: {volume.kubernetes.io/selected-node: n1}}}`},
		},
		{
			text: "The controller manager is likely not running", unless: "the controller reports a failure",
			objects: []string{`{apiVersion: apps/v1, kind: Deployment, metadata: {name: d, generation: 1},
				spec: {replicas: 1}}`},
			later: []string{event("Deployment/d", "ReplicaSetCreateError", "exceeded quota", "")},
		},
		{
			text: "or one of its controllers, is likely", unless: "no role lets the controller act",
			objects: []string{
				document("apps/v1", "StatefulSet", "db", "spec: {replicas: 1}, status: {readyReplicas: 1}"),
				document("v1", "Pod", "db-0", ""), document("v1", "Pod", "db-0", "deleted: true"),
			},
			later: []string{denied},
		},
		{text: "but likely waits for this pod", unless: belowPartition, objects: outdated, later: partition},
		{text: "Delete the pod to have it", unless: belowPartition, objects: outdated, later: partition},
		{
			text: "restartPolicy: Never would keep them", unless: "that is its policy",
			objects: []string{document("batch/v1", "Job", "j",
				`status: {conditions: [{type: Failed, status: "True", reason: BackoffLimitExceeded}]}`)},
			later: []string{document("batch/v1", "Job", "j", "spec: {template: {spec: {restartPolicy: Never}}}")},
		},
		{
			text: "A LimitRange likely gives the pods a default", unless: "no LimitRange has a default",
			objects: []string{
				document("v1", "LimitRange", "l", "spec: {limits: [{default: {cpu: 1}}]}"),
				document("apps/v1", "Deployment", "d", `spec: {replicas: 1}, status: {conditions: [{
					type: ReplicaFailure, reason: FailedCreate, message: must be less than or equal to cpu limit}]}`),
			},
			later: []string{
				document("v1", "LimitRange", "l", "deleted: true"),
				document("apps/v1", "Deployment", "d", "spec: {replicas: 2}"),
			},
		},
	}
}

func serviceGuesses() []guess {
	const ready = `status: {phase: Running, conditions: [{type: Ready, status: "True"}]}`
	client := document("v1", "Pod", "client", `spec: {containers: [{name: c, args: ["http://db:80"]}]}, `+ready)
	service := func(name string, port int) string {
		return document("v1", "Service", name, fmt.Sprintf("spec: {clusterIP: 10.96.0.2, ports: [{port: %d}]}", port))
	}
	server := func(fields string) string {
		return `{apiVersion: v1, kind: Pod, metadata: {name: p, labels: {app: p}},
			spec: {containers: [{name: c, ports: [{containerPort: 81}], ` + fields + `}]}, ` + ready + `}`
	}
	return []guess{
		{
			text: " It likely means ", unless: "the Service once existed",
			objects: []string{client, service("db-headless", 80)},
			earlier: []string{service("db", 80), document("v1", "Service", "db", "deleted: true")},
		},
		{
			text: "likely has the wrong port", unless: "the Service once had that port",
			objects: []string{client, service("db", 81)}, earlier: []string{service("db", 80)},
		},
		{
			text: "so likely no controller serves its class", unless: "a controller has a role to read the classes",
			objects: []string{
				document("networking.k8s.io/v1", "IngressClass", "own", "spec: {controller: example.com/own}"),
				document("networking.k8s.io/v1", "Ingress", "web", "spec: {ingressClassName: own}"),
			},
			later: []string{
				document("rbac.authorization.k8s.io/v1", "ClusterRole", "c", "rules: [{resources: [ingressclasses]}]"),
			},
		},
		{
			text: "but the pods likely listen on", unless: "their spec names the target port",
			objects: []string{server(""), document("v1", "Service", "s",
				"spec: {selector: {app: p}, ports: [{port: 80, targetPort: 8080}]}")},
			later: []string{server(`args: ["--port=8080"]`)},
		},
	}
}

func otherGuesses() []guess {
	const rbac = "rbac.authorization.k8s.io/v1"
	user := document("v1", "Pod", "p",
		`spec: {serviceAccountName: app, containers: [{name: c, args: ["kubectl get pods"]}]}`)
	binding := func(name, account, namespace string) string {
		return document(rbac, "RoleBinding", name, fmt.Sprintf(`roleRef: {kind: Role, name: r},
			subjects: [{kind: ServiceAccount, name: %s, namespace: %s}]`, account, namespace))
	}
	role := document(rbac, "Role", "r", "")
	return []guess{
		{
			text: "likely need that role", unless: "no pod has the account",
			objects: []string{user, binding("b", "app", "default")},
			later:   []string{document("v1", "Pod", "p", "spec: {serviceAccountName: other}")},
		},
		{
			text: "It likely means the one in", unless: "the other namespace has the account",
			objects: []string{user, role, binding("b", "app", "other")},
			later:   []string{`{apiVersion: v1, kind: ServiceAccount, metadata: {name: app, namespace: other}}`},
		},
		{
			text: "It likely means serviceaccount/", unless: "the workload's account has a binding",
			objects: []string{user, role, binding("b", "ap", "default")},
			later:   []string{binding("own", "app", "default")},
		},
		{
			text: "is likely not installed.", unless: "the driver is registered",
			objects: []string{
				document("v1", "PersistentVolumeClaim", "data", "status: {phase: Pending}"),
				event("PersistentVolumeClaim/data", "ExternalProvisioning", "Waiting for 'disks' or", ""),
			},
			later: []string{document("storage.k8s.io/v1", "CSIDriver", "disks", "")},
		},
		{
			text: "The metrics server is likely not installed", unless: "its API is available",
			objects: []string{document("autoscaling/v2", "HorizontalPodAutoscaler", "h", `status: {conditions: [{
				type: ScalingActive, status: "False", reason: FailedGetResourceMetric,
				message: unable to handle the request, lastTransitionTime: "2026-01-10T11:00:00Z"}]}`)},
			later: []string{document("apiregistration.k8s.io/v1", "APIService", "v1beta1.metrics.k8s.io",
				`status: {conditions: [{type: Available, status: "True"}]}`)},
		},
		{
			text: "It is likely not running, or cannot use the API", unless: "the API server denies its requests",
			objects: []string{document("v1", "Node", "n1", `status: {conditions: [{type: Ready, status: Unknown}]}`)},
			later: []string{document(rbac, "ClusterRole", "other", ""), `{apiVersion: v1, kind: Pod,
				metadata: {name: kube-apiserver-n1, namespace: kube-system},
				spec: {containers: [{name: c, args: [--authorization-mode=RBAC]}]}}`},
		},
	}
}

func TestFactsContradictGuesses(t *testing.T) {
	for _, g := range guesses() {
		t.Run(g.text+" unless "+g.unless, func(t *testing.T) {
			t.Parallel()
			if got := causesFor(t, g.objects); !strings.Contains(got, g.text) {
				t.Errorf("without the fact, the guess is missing:\n%s", got)
			}
			if got := causesFor(t, slices.Concat(g.earlier, g.objects, g.later)); strings.Contains(got, g.text) {
				t.Errorf("the guess is printed despite the fact:\n%s", got)
			}
		})
	}
}

// An alibi needs the same part, in the same workload.
func TestOtherProbesAreNoAlibi(t *testing.T) {
	const probe = `readinessProbe: {tcpSocket: {port: 80}}`
	failing := pod(probe, "ready: false, "+running)
	for name, earlier := range map[string]string{
		"another probe": pod(`readinessProbe: {tcpSocket: {port: 81}}`, worked),
		"another image": strings.Replace(pod(probe, worked), "image: app", "image: other", 1),
		"another pod":   strings.Replace(pod(probe, worked), "name: p}", "name: p-2}", 1),
	} {
		t.Run(name, func(t *testing.T) {
			if got := causesFor(t, []string{earlier, failing}); !strings.Contains(got, "The probe is likely wrong") {
				t.Error(got)
			}
		})
	}
}

func causesFor(t *testing.T, objects []string) (causes string) {
	t.Helper()
	s := openStore(t)
	s.load(toJSON(t, strings.ReplaceAll(strings.Join(objects, "\n---\n"), "\t", " ")))
	for _, f := range s.run(Options{}).Findings {
		causes += f.Cause + "\n"
	}
	return causes
}

// advice matches a sentence that guesses, or says what to do.
var advice = regexp.MustCompile(
	`\w.* likely |likely \w+ |^(Set|Delete|Use|Run|Add|Remove|Try|To) | belongs in | would keep `)

func TestEveryGuessIsListed(t *testing.T) {
	listed := slices.Clone(harmless)
	for _, g := range guesses() {
		listed = append(listed, strings.TrimSpace(g.text))
	}
	for text := range untriedGuesses {
		listed = append(listed, text)
	}
	texts := append(ruleTexts(t), sourceTexts(t)...)
	for _, text := range texts {
		for sentence := range strings.SplitAfterSeq(text, ". ") {
			isListed := slices.ContainsFunc(listed, func(known string) bool {
				return strings.Contains(sentence, known)
			})
			if advice.MatchString(sentence) && !isListed {
				t.Errorf("add this guess to the list, with the fact that contradicts it: %s", sentence)
			}
		}
	}
	for _, known := range listed {
		if !slices.ContainsFunc(texts, func(text string) bool { return strings.Contains(text, known) }) {
			t.Errorf("diagnose no longer prints %q", known)
		}
	}
}

var (
	sqlText      = regexp.MustCompile(`--.*|'(?:[^']|'')*'(?:\s*\|\|\s*'(?:[^']|'')*')*`)
	sqlTextJoint = regexp.MustCompile(`'\s*\|\|\s*'`)
)

// ruleTexts returns the string literals of the rules. Those that are concatenated count as one.
func ruleTexts(t *testing.T) (texts []string) {
	t.Helper()
	var views []string
	const query = `SELECT sql FROM kuberow_schema
		WHERE name GLOB '*_problems' OR name IN ('problem_notes', 'problem_details')`
	if err := openStore(t).Select(&views, query); err != nil {
		t.Fatal(err)
	}
	for _, match := range sqlText.FindAllString(strings.Join(views, "\n"), -1) {
		if match[0] == '\'' {
			texts = append(texts, strings.Trim(sqlTextJoint.ReplaceAllString(match, ""), "'"))
		}
	}
	return texts
}

// sourceTexts returns the string literals of this package.
func sourceTexts(t *testing.T) (texts []string) {
	t.Helper()
	names, err := filepath.Glob("*.go")
	if err != nil {
		t.Fatal(err)
	}
	isTest := func(name string) bool { return strings.HasSuffix(name, "_test.go") }
	for _, name := range slices.DeleteFunc(names, isTest) {
		source, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var s scanner.Scanner
		s.Init(gotoken.NewFileSet().AddFile(name, -1, len(source)), source, nil, 0)
		for _, kind, literal := s.Scan(); kind != gotoken.EOF; _, kind, literal = s.Scan() {
			if text, err := strconv.Unquote(literal); kind == gotoken.STRING && err == nil {
				texts = append(texts, text)
			}
		}
	}
	return texts
}
