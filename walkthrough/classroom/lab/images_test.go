package lab

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

const describingLab = `
podSimulation: full
names: {heron: [otter]}
images:
  - name: "*/heron"
    ports: [8080]
    paths:
      /: {body: Welcome to heron}
`

// The proxy resolves the Service at its start, and again when the lab resumes.
const describingSetup = `kubectl run web --image=ada/heron --expose --port=8080

kubectl run proxy --image=nginx -- sh -c ` +
	`"sed -i 's|index .*;|proxy_pass http://web:8080;|' /etc/nginx/conf.d/default.conf; nginx -g 'daemon off;'"
`

func readDescribingLab(settings string) (*Lab, error) {
	return read("described", fstest.MapFS{
		"task.md":   {Data: []byte("# Task\n")},
		"lab.yaml":  {Data: []byte(settings)},
		"setup.txt": {Data: []byte(describingSetup)},
	}, false)
}

func TestDescribedImageSurvivesPackAndResume(t *testing.T) {
	teachers, err := readDescribingLab(describingLab)
	must(t, err)
	packed, err := teachers.Packed()
	must(t, err)
	file := filepath.Join(t.TempDir(), "lab.zip")
	must(t, os.WriteFile(file, packed, 0o600))
	l := mustOpen(t, file)
	if l.version() != teachers.version() {
		t.Error("the packed lab has another version")
	}
	dir := t.TempDir()
	for _, visit := range []string{"start", "resume"} {
		d, err := l.Begin(t.Context(), "ada", dir)
		must(t, err)
		must(t, typeLine(t.Context(), d, "kubectl wait --for=condition=Ready pod/web pod/proxy --timeout=3m"))
		for line, want := range map[string]string{
			"kubectl exec proxy -- curl -sS localhost":                                             "Welcome to otter",
			"kubectl get pod proxy -o jsonpath=restarts={.status.containerStatuses..restartCount}": "restarts=0",
		} {
			if output, _, err := d.Type(t.Context(), line); err != nil || !strings.Contains(output, want) {
				t.Errorf("%s: %s: got %q, %v", visit, line, output, err)
			}
		}
		must(t, d.Close())
	}
}

func TestImagesArePartOfTheVersion(t *testing.T) {
	before, err := readDescribingLab(describingLab)
	must(t, err)
	after, err := readDescribingLab(strings.Replace(describingLab, "8080", "80", 1))
	must(t, err)
	if before.version() == after.version() {
		t.Error("another port gives the same version")
	}
}

func TestInvalidImagesAreRejected(t *testing.T) {
	_, err := readDescribingLab(strings.Replace(describingLab, "8080", "0", 1))
	if err == nil || !strings.Contains(err.Error(), "lab.yaml of described: images: */heron: the port 0") {
		t.Errorf("got %v", err)
	}
}

// The lab has the default mode of simulation, in which any other Job succeeds.
func TestNodesAndExitCodesSurvivePackAndResume(t *testing.T) {
	const setup = "kubectl create job backup --image=ada/backup\n\nkuberow clock +5s"
	packed, err := labOf(t, setup, "{nodes: 5, images: [{name: ada/backup, exitCode: 3}]}", "").Packed()
	must(t, err)
	file := filepath.Join(t.TempDir(), "lab.zip")
	must(t, os.WriteFile(file, packed, 0o600))
	dir := t.TempDir()
	for _, visit := range []string{"start", "resume"} {
		d, err := mustOpen(t, file).Begin(t.Context(), "ada", dir)
		must(t, err)
		for line, want := range map[string]string{
			"kubectl get nodes -o 'jsonpath=[{..metadata.name}]'": "[node-1 node-2 node-3 node-4 node-5]",
			"kubectl get pods -o yaml":                            "exitCode: 3",
		} {
			if output, _, err := d.Type(t.Context(), line); err != nil || !strings.Contains(output, want) {
				t.Errorf("%s: %s: got %q, %v", visit, line, output, err)
			}
		}
		must(t, d.Close())
	}
	_, err = readDescribingLab("nodes: 51")
	expectText(t, "too many nodes", err, "nodes must be between 1 and 50")
}

func TestStudentsCannotDescribeImages(t *testing.T) {
	l, err := readDescribingLab(describingLab)
	must(t, err)
	d, err := l.Begin(t.Context(), "ada", t.TempDir())
	must(t, err)
	defer func() { must(t, d.Close()) }()
	output, exit, err := d.Type(t.Context(), "kuberow image shop --task-exit-code=0")
	if err != nil || exit == 0 || !strings.Contains(output, "only its author") {
		t.Errorf("got %q, the status %d and %v", output, exit, err)
	}
	must(t, typeLine(t.Context(), d, "kubectl create job migrate --image=shop"))
	const reason = "jsonpath={.status.containerStatuses[0].state.waiting.reason}=NotSimulated"
	must(t, typeLine(t.Context(), d, "kubectl wait pod -l job-name=migrate --timeout=3m --for="+reason))
	output, _, err = d.Type(t.Context(), "kubectl describe pod -l job-name=migrate")
	if err != nil || !strings.Contains(output, "The lab does not describe") || strings.Contains(output, "kuberow image") {
		t.Errorf("got %q, %v", output, err)
	}
}
