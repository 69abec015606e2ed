package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"testing"

	"kuberow/test/e2e"
)

// An exampleCopy is a copy of a folder in examples, in which a test may plant a bug.
type exampleCopy struct {
	t        *testing.T
	dir, bin string
}

func copyExample(t *testing.T, name string) exampleCopy {
	t.Helper()
	needBinary(t)
	e := exampleCopy{t: t, dir: t.TempDir(), bin: t.TempDir()}
	e2e.Must(t, os.CopyFS(e.dir, os.DirFS(filepath.Join("../examples", name))))
	return e
}

func (e exampleCopy) edit(file, pattern, replacement string) {
	e.t.Helper()
	path := filepath.Join(e.dir, file)
	edited := regexp.MustCompile(pattern).ReplaceAllString(readPage(e.t, path), replacement)
	e2e.Must(e.t, os.WriteFile(path, []byte(edited), 0o600))
}

func (e exampleCopy) wantReplay(recording string, status int, output string) {
	e.t.Helper()
	cmd := exec.CommandContext(e.t.Context(), e2e.Kuberow(e.t), "replay", filepath.Join(e.dir, recording))
	cmd.Env = append(os.Environ(), "PATH="+e.bin+string(os.PathListSeparator)+os.Getenv("PATH"))
	out, err := cmd.CombinedOutput()
	if cmd.ProcessState.ExitCode() != status || !regexp.MustCompile(output).Match(out) {
		e.t.Fatalf("got %v, want status %d and %s in:\n%s", err, status, output, out)
	}
}

func (e exampleCopy) addHelm() string {
	e.t.Helper()
	helm := e2e.Optional(e.t, "HELM")
	if helm == "" {
		e.t.Skip("HELM is not set: make test-long installs Helm")
	}
	e2e.Must(e.t, os.Symlink(helm, filepath.Join(e.bin, "helm")))
	return helm
}

func TestChartExampleKeepsItsPassword(t *testing.T) {
	t.Parallel()
	e := copyExample(t, "chart")
	e.addHelm()
	e.wantReplay("lifecycle.txt", 0, `[1-9]\d* requests are as recorded`)

	e.edit("db/templates/secret.yaml", `.*lookup.*\n`, "")
	e.wantReplay("lifecycle.txt", 1, `(?s)helm upgrade.*password.*no longer has the same value`)
}

func TestStarterChartsTestFindsAWrongPort(t *testing.T) {
	t.Parallel()
	needBinary(t)
	e := exampleCopy{t: t, dir: t.TempDir(), bin: t.TempDir()}
	helm := e.addHelm()
	e2e.Must(t, exec.CommandContext(t.Context(), helm, "create", filepath.Join(e.dir, "web")).Run())
	const recording = `# kuberow recording, format 8
! helm install web ./web --wait
$ helm test web >/dev/null && echo passed
ignore request * *
| passed
`
	e2e.Must(t, os.WriteFile(filepath.Join(e.dir, "test.txt"), []byte(recording), 0o600))
	e.wantReplay("test.txt", 0, `compared.\n.*test.txt passed`)

	e.edit("web/templates/service.yaml", "targetPort: .*", "targetPort: 81")
	e.wantReplay("test.txt", 1, `(?s)exited with status 1.*diagnose reported.*81`)
}

func TestPytestExampleChecksMoreThanItAsserts(t *testing.T) {
	t.Parallel()
	e := copyExample(t, "pytest")
	collect := exec.CommandContext(t.Context(), "pytest", "--collect-only", e.dir)
	if out, err := collect.CombinedOutput(); err != nil {
		t.Skipf("this needs the Python packages pytest and kubernetes: %v\n%s", err, out)
	}
	e.wantReplay("onboard.txt", 0, `3 requests are as recorded`)

	e.edit("tenants.py", "restricted", "baseline")
	e.wantReplay("onboard.txt", 1, `enforce.*baseline`)
}
