package manifestgrade_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"testing"
)

var exitSeeds = flag.Uint64("exit-seeds", 4, "how many containers exit after a random time")

// Three criteria ask for readiness in different ways. The others show that the clock and the rest are unaffected.
const readinessLab = `
manifests: true
criteria:
  - {name: expected, points: 1, expect: {kind: Pod, status: {containerStatuses: [{name: main, ready: true}]}}}
  - {name: awaited, points: 1, run: kubectl wait --for=condition=Ready pods -l app=web}
  - {name: defined, points: 1, expect: {kind: Pod, spec: {containers: [{name: main}]}}}
  - {name: too early, points: 1, expect: {kind: CronJob, status: {lastScheduleTime: null}}}
`

const readyPodsQuery = `SELECT 'queried' AS criterion, 1 AS points, count(*) > 0 AS passed
	FROM pods WHERE ready = '1/1' AND name GLOB 'web*'`

// lateCronJob is due after the criteria of any answer have been judged, but within the time of the look ahead.
const lateCronJob = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: late}, spec: {schedule: "%d * * * *",
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: busybox}]}}}}}}`

// workloadOf returns one pod, or a workload with one pod on node-1.
func workloadOf(kind, container string) string {
	const labels = "metadata: {name: web, labels: {app: web}}"
	pod := "nodeSelector: {kubernetes.io/hostname: node-1}, containers: [{name: main, " + container + "}]"
	if policy, isPod := map[string]string{"Pod": "Always", "Task": "Never"}[kind]; isPod {
		return fmt.Sprintf("{apiVersion: v1, kind: Pod, %s, spec: {restartPolicy: %s, %s}}\n---\n", labels, policy, pod)
	}
	return fmt.Sprintf("{apiVersion: apps/v1, kind: %s, %s, spec: {selector: {matchLabels: {app: web}}, "+
		"template: {metadata: {labels: {app: web}}, spec: {%s}}}}\n---\n", kind, labels, pod)
}

func scriptOf(script string) string {
	return fmt.Sprintf("image: busybox, command: [sh, -c, %q]", script)
}

func TestReadinessMustLast(t *testing.T) {
	const lost = "--++-"
	const kept = "+++++"
	answer := func(kind, container string) tree {
		return tree{"a.yaml": workloadOf(kind, container) + fmt.Sprintf(lateCronJob, 7)}
	}
	exiting := func(kind string, seconds, code int) gradeCase {
		return gradeCase{answer(kind, scriptOf(fmt.Sprintf("sleep %d; exit %d", seconds, code))), lost, ""}
	}
	const once = "[ -f /data/up ] || { touch /data/up; sleep 100; exit 1; }; sleep infinity"
	cases := map[string]gradeCase{
		"1 second":    exiting("Deployment", 1, 1),
		"240 seconds": exiting("Deployment", 240, 1),
		"sleep 300":   {answer("Deployment", "image: busybox, command: [sleep, '300']"), kept, ""},
		"liveness": {
			answer("Deployment", "image: nginx, livenessProbe: {tcpSocket: {port: 81}, initialDelaySeconds: 90}"),
			lost, "A pod counts as ready only if it stays up",
		},
		"one exit": {tree{"a.yaml": deploymentOf("web", "busybox",
			fmt.Sprintf("command: [sh, -c, %q], volumeMounts: [{name: d, mountPath: /data}]", once),
			"volumes: [{name: d, emptyDir: {}}]") + fmt.Sprintf(lateCronJob, 7)}, kept, ""},
	}
	kinds := []string{"Deployment", "StatefulSet", "DaemonSet", "Pod", "Task"}
	for seed := range *exitSeeds {
		r := rand.New(rand.NewPCG(seed, 0))
		kind := kinds[(int(seed)+1)%len(kinds)]
		seconds := 1 + r.IntN(240)
		cases[fmt.Sprint(kind, " ", seconds, " seed ", seed)] = exiting(kind, seconds, r.IntN(2))
	}
	expectGrades(t, labOf(t, "", readinessLab, readyPodsQuery), cases)
}

func TestRestartsThatTheLabCausesAreNoCrashLoop(t *testing.T) {
	l := labOf(t, "", `
manifests: true
steps: [{run: kubectl exec deployment/web -- rm /tmp/up}]
criteria:
  - {name: ready, points: 1, expect: {kind: Deployment, status: {readyReplicas: 1}}}
  - {name: replaced, points: 1, run: kubectl set image deployment/web main=hello-world}
`, "")
	const container = `command: [sh, -c, "touch /tmp/up; sleep infinity"], ` +
		`livenessProbe: {exec: {command: [cat, /tmp/up]}}`
	expectGrades(t, l, map[string]gradeCase{
		"ada": {tree{"a.yaml": deploymentOf("web", "busybox", container, "")}, "++", ""},
	})
}

func TestTheLabsOwnWorkloadMustLast(t *testing.T) {
	const container = `command: [sh, -c, 'sleep $WAIT'], envFrom: [{configMapRef: {name: settings}}]`
	l := labWith(t, tree{
		"setup.yaml": deploymentOf("web", "busybox", container, ""),
		"lab.yaml": "{manifests: true, criteria: [{name: ready, points: 1, " +
			"expect: {kind: Deployment, metadata: {name: web}, status: {readyReplicas: 1}}}]}",
	})
	waiting := func(time string) tree {
		return tree{"a.yaml": "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {WAIT: " + time + "}}"}
	}
	expectGrades(t, l, map[string]gradeCase{
		"short": {waiting("2m"), "-", "Deployment default/web: Container main exits with code 0 after 2m0s"},
		"long":  {waiting("1h"), "+", ""},
	})
}
