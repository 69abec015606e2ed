package newcomer

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"kuberow/test/e2e"
)

// An exercise is a case of TestInterruptions.
type exercise struct {
	name, arguments, prompt  string
	question, resumeQuestion string                      // asked before the prompt appears
	prepare                  func(user) (steps []string) // writes the exercise's files
	observations             []string                    // run after the last interruption
	score                    string                      // in the output of the last observation
}

// fragileWork leaves state that is not in the current objects: a namespace, stale inputs, and programs that wait.
var fragileWork = []string{
	`kubectl create namespace work && kubectl config set-context --current --namespace work`,
	`kubectl create configmap color --from-literal=COLOR=red && kubectl create secret generic key --from-literal=k=v`,
	`kubectl run caller --image=curlimages/curl --restart=Never --command -- sh -ec ` +
		`'while :; do curl -fsSk -m 10 -o /dev/null https://kubernetes.default/version; sleep 1; done'`,
	`printf '%s\n' --- '{apiVersion: v1, kind: Pod, metadata: {name: reader}, spec: {restartPolicy: Never, ` +
		`volumes: [{name: c, configMap: {name: color}}, {name: s, secret: {secretName: key}}, {name: e}], ` +
		`containers: [{name: reader, image: busybox, command: [sleep, "3600"], ` +
		`envFrom: [{configMapRef: {name: color}}], volumeMounts: [{name: c, mountPath: /all}, ` +
		`{name: c, mountPath: /one, subPath: COLOR}, {name: s, mountPath: /key}, ` +
		`{name: e, mountPath: /e}]}]}}' | ` +
		`kubectl create -f - && kubectl wait --for=condition=Ready pod/reader --timeout=3m`,
	`kubectl run writer --image=busybox -- sh -c 'mkdir /w && touch /w/a /w/b && sleep 3600' && ` +
		`kubectl wait --for=condition=Ready pod/writer --timeout=3m && kubectl exec writer -- rm /w/a /etc/group && ` +
		`kubectl exec reader -- sh -c 'echo note | tee /e/note /tmp/note'`,
	`kubectl patch configmap color -p 'data: {COLOR: blue}' && kubectl delete secret key`,
	`kubectl create job once --image=busybox -- sh -c 'sleep 9; echo finished'`,
}

var stoppedController = []string{"kuberow controllers stop cronjob-controller"}

// listPods leaves out generated names, and the pods of CronJobs, which follow the time of day.
const listPods = `kubectl get pods -A --no-headers -o 'custom-columns=A:.metadata.name,B:.metadata.namespace,` +
	`C:.spec.containers[*].image,D:.status.phase,E:.status.containerStatuses[*].ready' | ` +
	`grep -Ev '^[^ ]*-[0-9]{8}-' | tr -s ' ' | cut -d' ' -f2- | sort`

// observeFragileWork ends in the default namespace. A solved lesson or drill does not resume, so its solution follows.
func observeFragileWork(solution ...string) []string {
	return append([]string{
		listPods,
		`kubectl exec reader -- sh -c 'echo $COLOR; cat /one /all/COLOR /key/k /e/note /tmp/note'`,
		`kubectl exec writer -- ls /w /etc`,
		`kubectl logs caller`,
		`kubectl logs job/once`,
		`kuberow sql 'SELECT name FROM controller WHERE NOT running'`,
		`history | grep -c 'create namespace wor[k]'`,
		`kubectl config set-context --current --namespace default`,
	}, solution...)
}

const gradeLab = `kuberow lab submit >/dev/null && kuberow lab grade ../task ada.handin --csv --timeout 5m`

var exercises = []exercise{
	{
		name: "lab", arguments: "lab start ./task --student ada", prompt: "task $ ",
		prepare:      func(u user) []string { return slices.Concat(u.writeLab(""), stoppedController, fragileWork) },
		observations: observeFragileWork(gradeLab), score: "ada,4,",
	},
	{
		name: "lesson", arguments: "lesson --trust ./task", prompt: "lesson 1 $ ", question: "Your guess: ",
		prepare: func(u user) []string {
			u.run("./kuberow lesson new task", "")
			u.removeNames("task/lesson.yaml")
			guided := []string{"kubectl apply -f web.yaml", `kuberow sql "SELECT name, ready, images FROM deployments"`}
			return slices.Concat(guided, stoppedController, fragileWork)
		},
		observations: observeFragileWork(`kubectl set image deployment heron nginx=nginx:1.29 >/dev/null 2>&1`,
			`{ kubectl rollout status deployment heron && kuberow lesson submit --student ada; } >/dev/null 2>&1`,
			`kuberow lab grade ~/task ~/ada-*.handin --csv --timeout 5m`),
		score: "ada,1,",
	},
	{
		name: "drill", arguments: "drill 32 --faults 1", prompt: "drill 32 $ ", resumeQuestion: "[y/N] ",
		prepare: func(user) []string { return slices.Concat(stoppedController, fragileWork) },
		observations: observeFragileWork(`! kuberow drill check`,
			`{ kubectl set selector service/web app=web; until kuberow drill check; do :; done; } >/dev/null 2>&1`,
			`kuberow drill check 2>/dev/null`),
		score: "200 OK",
	},
	{
		name: "scenario", arguments: "lesson ./task", prompt: "root@controlplane:~# ",
		prepare: func(u user) []string {
			e2e.Must(u.t, os.CopyFS(u.path("task"), os.DirFS("testdata/scenario")))
			return append([]string{"kuberow lesson next"}, fragileWork...)
		},
		observations: observeFragileWork("kuberow lesson check"), score: "pass",
	},
	builtInLab("repair", 20),
	builtInLab("rollout", 20),
	builtInLab("rotate-secret", 20),
	builtInLab("blue-green", 20),
	builtInLab("drain-node", 20),
	builtInLab("least-privilege", 20),
	builtInLab("ckad", 100),
	builtInLab("cka", 100),
}

func builtInLab(name string, points int) exercise {
	return exercise{
		name: name, arguments: "lab start ./task --student ada", prompt: "task $ ",
		prepare:      func(u user) []string { return u.writeLab("--from " + name) },
		observations: []string{listPods, gradeLab}, score: fmt.Sprintf("ada,%d,", points),
	}
}

// writeLab creates the lab "task", and returns the commands of its first right answer.
func (u user) writeLab(flags string) (steps []string) {
	u.run("./kuberow lab new task "+flags, "")
	if _, err := os.Stat(u.path("task/answers")); err == nil {
		steps = append(steps, "cp -R ../task/answers/. .")
	}
	answer := u.removeNames("task/lab.yaml")["right"].([]any)[0].(string)
	for line := range strings.Lines(answer) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "edit ") {
			line = `edit() { sed -i "s|$2|$3|g" "$1"; }; ` + line
		}
		if line != "" && !strings.HasPrefix(line, "#") {
			steps = append(steps, line)
		}
	}
	return steps
}

// removeNames makes an exercise use the names in its files, and returns its settings.
func (u user) removeNames(file string) (settings map[string]any) {
	text, err := os.ReadFile(u.path(file))
	e2e.Must(u.t, err)
	e2e.Must(u.t, yaml.Unmarshal(text, &settings))
	delete(settings, "names")
	text, err = yaml.Marshal(settings)
	e2e.Must(u.t, err)
	e2e.Must(u.t, os.WriteFile(u.path(file), text, 0o600))
	return settings
}
