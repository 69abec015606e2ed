package manifestgrade_test

import (
	"fmt"
	"strings"
	"testing"
)

// deploymentOf has one container, with more fields for it and for its pod.
func deploymentOf(name, image, container, pod string) string {
	return fmt.Sprintf(`
{apiVersion: apps/v1, kind: Deployment, metadata: {name: %[1]s}, spec: {selector: {matchLabels: {app: %[1]s}},
  template: {metadata: {labels: {app: %[1]s}}, spec: {containers: [{name: main, image: %s, %s}], %s}}}}
---
`, name, image, container, pod)
}

const readyQuery = `SELECT 'ready' AS criterion, 1 AS points, count(*) > 0 AS passed, 'Why not?' AS hint
	FROM owned_pods WHERE workload = 'Deployment default/web' AND ready`

func TestFeedbackNamesEachCause(t *testing.T) {
	l := labOf(t, "", `
manifests: true
images: [{name: ada/shop, ports: [8080], paths: {/healthz: {body: ok}, /*: {status: 404}}}]
steps: [{run: kubectl exec deployment/web -- sh -c 'echo kept > /tmp/note'}]
`, readyQuery)
	probing := func(path string, delay int) tree {
		probe := fmt.Sprintf("livenessProbe: {httpGet: {path: %s, port: 8080}, initialDelaySeconds: %d}", path, delay)
		return tree{"a.yaml": deploymentOf("web", "ada/shop", probe, "")}
	}
	const noProblems = "^●"
	const needsPage = "envFrom: [{configMapRef: {name: page}}]"
	const service = "{apiVersion: v1, kind: Service, metadata: {name: web}, " +
		"spec: {selector: {app: web}, ports: [{port: 80}]}}"
	const volume = `{apiVersion: v1, kind: PersistentVolume, metadata: {name: notes},
  spec: {accessModes: [ReadWriteOnce], capacity: {storage: 1Gi}, hostPath: {path: /mnt/notes, type: Directory}}}`
	// Its pods would exceed the limit only during the wait for the probe.
	const busy = `{apiVersion: batch/v1, kind: CronJob, metadata: {name: busy}, spec: {schedule: "10 * * * *",
  jobTemplate: {spec: {parallelism: 400, template: {spec: {restartPolicy: Never, schedulerName: none,
    containers: [{name: c, image: busybox}]}}}}}}`
	expectFeedback(t, l, map[string]gradeCase{
		"early probe": {probing("/health", 5), "-", "liveness probe (GET /health on port 8080) fails"},
		"late probe":  {probing("/health", 300), "+", "Liveness probe failed: HTTP probe failed with statuscode: 404"},
		"right probe": {probing("/healthz", 300), "+", noProblems},
		"file of a hook": {tree{"a.yaml": deploymentOf("web", "nginx", "livenessProbe: {exec: {command: [cat, /tmp/up]}}, "+
			"lifecycle: {postStart: {exec: {command: [touch, /tmp/up]}}}", "")}, "+", noProblems},
		"limit": {tree{"a.yaml": probing("/health", 800)["a.yaml"] + busy}, "+", "the points are final"},
		"two blocked": {
			tree{"a.yaml": deploymentOf("admin", "nginx", needsPage, "") + deploymentOf("web", "nginx", needsPage, "")},
			"-", "deployment/web: 0 of 1 pods are ready: It has the same cause as deployment/admin.",
		},
		"port behind another cause": {
			tree{"a.yaml": deploymentOf("web", "ada/shop", needsPage, "") + service},
			"-", "Service default/web: The targetPort is 80, but ada/shop listens on port 8080.",
		},
		"hostPath": {tree{"a.yaml": deploymentOf("web", "nginx", "", "") + volume}, "+", "hostPath /mnt/notes exists"},
		"step": {
			tree{"a.yaml": deploymentOf("web", "busybox", "command: [sleep, 1d], "+
				"securityContext: {readOnlyRootFilesystem: true}", "")},
			"+", "'echo kept > /tmp/note'`: status 1: sh: can't create /tmp/note: Read-only file system",
		},
	})
}

func TestFeedbackPrintsCausesBeforeHints(t *testing.T) {
	const autoscaler = `{apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: web},
  spec: {maxReplicas: 2, scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: web}}}`
	const container = "envFrom: [{secretRef: {name: db}}], resources: {requests: {cpu: 100m}}"
	cases := map[string]gradeCase{"ada": {files: tree{"a.yaml": deploymentOf("web", "nginx", container, "") + autoscaler}}}
	text := printed(gradeCases(t, labOf(t, "", "manifests: true", readyQuery), cases)["ada"])
	before, _, hasHint := strings.Cut(text, "Why not?")
	if !hasHint || !strings.Contains(before, "needs secret/db") || strings.Contains(text, "autoscaler") {
		t.Error(text)
	}
}
