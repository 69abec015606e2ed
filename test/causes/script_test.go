package causes

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
)

// A workload lists requests as METHOD RESOURCE[/NAME] YAML. <a|b> is a random choice, and pods/N the Nth oldest pod.
type workload struct {
	name            string
	setup, commands []string
	load            string
}

const (
	selector = `selector: {matchLabels: {app: w}}, template: {metadata: {labels: {app: w}}, `
	server   = selector + `spec: {containers: [{name: c, image: "nginx:1.25", resources: {requests: {cpu: 100m}},
		readinessProbe: {initialDelaySeconds: <0|8>, tcpSocket: {port: 80}}}]}}`
	crasher = selector + `spec: {containers: [{name: c, image: busybox, command: [sh, -c, "sleep <7|23>; exit 1"],
		envFrom: [{configMapRef: {name: w}}]}]}}`
	task = `template: {spec: {restartPolicy: Never,
		containers: [{name: c, image: busybox, command: [sh, -c, "sleep <7|23>; exit <0|0|1>"]}]}}`
	newImage = `template: {spec: {containers: [{name: c, image: "nginx:1.2<6|7|8>"}]}}`
)

func create(resource, spec string) string {
	return "POST " + resource + " {metadata: {name: w}, spec: {" + spec + "}}"
}

// commandsFor returns edits of an object's spec, and the commands that suit every workload.
func commandsFor(resource string, specs ...string) []string {
	commands := []string{
		"PATCH <" + resource + "/w|pods/0> {metadata: {<labels|annotations>: {note: <a|b|c>}}}",
		"DELETE pods/<0|1> {}",
	}
	for _, spec := range specs {
		commands = append(commands, "PATCH "+resource+"/w {spec: {"+spec+"}}")
	}
	return commands
}

var workloads = []workload{{
	name:  "deployment",
	setup: []string{create("deployments", "replicas: 3, minReadySeconds: <0|13>, "+server)},
	commands: append(commandsFor("deployments", newImage, newImage, "replicas: <1|2|4|5>", "paused: <true|false>",
		"revisionHistoryLimit: <0|5>", "progressDeadlineSeconds: <30|500>"),
		"PATCH pods/0 {metadata: {labels: {app: other}}}"),
}, {
	name:     "statefulset",
	setup:    []string{create("statefulsets", "replicas: 3, minReadySeconds: <0|13>, "+server)},
	commands: commandsFor("statefulsets", newImage, "replicas: <1|2|4>", "revisionHistoryLimit: <5|6>"),
}, {
	name:     "daemonset",
	setup:    []string{create("daemonsets", "minReadySeconds: <0|13>, "+server)},
	commands: commandsFor("daemonsets", newImage, newImage, "revisionHistoryLimit: <5|6>", "minReadySeconds: <3|17>"),
}, {
	name:  "crashloop",
	setup: []string{create("deployments", crasher), "POST configmaps {metadata: {name: w}}"},
	commands: append(commandsFor("deployments", "replicas: <1|2>"), "PATCH configmaps/w {data: {key: <a|b|c>}}",
		"PATCH pods/0 {spec: {activeDeadlineSeconds: <40|900>}}"),
}, {
	name:  "job",
	setup: []string{create("jobs", "completions: 5, backoffLimit: 2, activeDeadlineSeconds: <70|900>, "+task)},
	commands: commandsFor("jobs", "parallelism: <1|2|3>", "suspend: <true|false>", "backoffLimit: <1|5>",
		"activeDeadlineSeconds: <50|800>", "ttlSecondsAfterFinished: <11|700>"),
}, {
	name:  "cronjob",
	setup: []string{create("cronjobs", `schedule: "*/<1|1|2> * * * *", jobTemplate: {spec: {backoffLimit: 0, `+task+"}}")},
	commands: commandsFor("cronjobs", "failedJobsHistoryLimit: <0|5>", "successfulJobsHistoryLimit: <0|1|5>",
		"suspend: <true|false>", `schedule: "*/<1|2> * * * *"`, "startingDeadlineSeconds: <100|200>"),
}, {
	name: "autoscaler",
	setup: []string{create("deployments", server), create("horizontalpodautoscalers", `maxReplicas: <2|5>,
		scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: w},
		behavior: {scaleDown: {stabilizationWindowSeconds: 20}}`)},
	commands: append(commandsFor("horizontalpodautoscalers", "maxReplicas: <3|4|6>", "maxReplicas: <2|4>",
		"minReplicas: <1|2>"), "PATCH deployments/w {spec: {replicas: <1|7>}}"),
	load: "PATCH pods/0 {metadata: {annotations: {kuberow.dev/simulate-cpu: <1m|250m|900m>}}}",
}}

// A step is a request in the namespace of a workload, after which the clock may advance.
type step struct {
	namespace, request string
	pattern            string // of the request
	placebo            string // is sent if the request is left out
	isLoad, leftOut    bool
	seconds            int
}

func (s step) String() string {
	return fmt.Sprintf("%s: %s", s.namespace, strings.Join(strings.Fields(s.request), " "))
}

// addPlacebo makes both runs set a field of an autoscaler to its default. Any edit of the spec makes it read its
// metrics early, and that alone must not count as the command's effect.
func (s *step) addPlacebo() {
	const patch = "PATCH horizontalpodautoscalers/w {spec: {"
	const inert = "behavior: {scaleUp: {tolerance: 100m}}"
	if fields, ok := strings.CutPrefix(s.request, patch); ok && s.leftOut {
		s.request = patch + inert + ", " + fields
		s.placebo = patch + inert + "}}"
	}
}

var choice = regexp.MustCompile(`<.*?>`)

// generate returns the steps of three workloads. They are independent, so one run can leave out a command of each.
func generate(seed uint64) (script []step) {
	random := rand.New(rand.NewPCG(seed, 0))
	pick := func(from []string) string { return from[random.IntN(len(from))] }
	choose := func(options string) string { return pick(strings.Split(strings.Trim(options, "<>"), "|")) }
	const rounds = 6
	var byRound [rounds][]step
	for _, i := range random.Perm(len(workloads))[:3] {
		w := workloads[i]
		leftOut := random.IntN(rounds)
		for round := range rounds {
			s := step{namespace: w.name, pattern: pick(w.commands), leftOut: round == leftOut}
			if round < len(w.setup) {
				s.pattern = w.setup[round]
			}
			s.request = choice.ReplaceAllStringFunc(s.pattern, choose)
			s.addPlacebo()
			byRound[round] = append(byRound[round], s)
			if w.load != "" {
				load := step{namespace: w.name, request: choice.ReplaceAllStringFunc(w.load, choose), isLoad: true}
				byRound[round] = append(byRound[round], load)
			}
		}
	}
	for _, steps := range byRound {
		steps[len(steps)-1].seconds = random.IntN(3) * random.IntN(45)
	}
	script = slices.Concat(byRound[:]...)
	script[len(script)-1].seconds += 60
	return script
}
