package manifestgrade_test

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"testing"

	"sigs.k8s.io/yaml"

	"kuberow/walkthrough/classroom/lab"
)

const starterRepository = manifestLab + "/starter"

// runWorkflow runs the starter's commands as GitHub does, and returns the job's summary. settings replace those that a
// teacher enters.
func runWorkflow(t *testing.T, answer string, settings map[string]string) (summary string, err error) {
	var workflow struct {
		Env  map[string]string
		Jobs struct {
			Check struct{ Steps []struct{ Run string } }
		}
	}
	must(t, yaml.Unmarshal(readAll(t, starterRepository+"/.github/workflows/check.yml"), &workflow))
	temp, err := os.MkdirTemp("", "runner") // other users cannot enter t.TempDir
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(temp)) })
	must(t, os.Chmod(temp, 0o777))
	repository := filepath.Join(temp, "repository")
	must(t, os.CopyFS(repository, os.DirFS(starterRepository)))
	must(t, os.WriteFile(filepath.Join(repository, "app.yaml"), []byte(answer), 0o644))
	summaryFile := filepath.Join(temp, "summary")
	env := []string{
		"PATH=/usr/bin:/bin", "HOME=" + temp, "TMPDIR=" + temp, "RUNNER_TEMP=" + temp,
		"GITHUB_STEP_SUMMARY=" + summaryFile,
	}
	for name := range workflow.Env {
		env = append(env, name+"="+settings[name])
	}
	for _, step := range workflow.Jobs.Check.Steps {
		cmd := exec.CommandContext(t.Context(), "/bin/bash", "-e", "-c", step.Run)
		cmd.Dir = repository
		cmd.Env = env
		if os.Geteuid() == 0 {
			cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
		}
		var out []byte
		if out, err = cmd.CombinedOutput(); err != nil {
			t.Logf("%s", out)
			break
		}
	}
	return string(readAll(t, summaryFile)), err
}

func TestStarterWorkflow(t *testing.T) {
	if _, err := os.Stat("/usr/bin/curl"); err != nil { // TestMain has emptied PATH
		t.Skip("curl is not installed")
	}
	l := mustOpen(t, manifestLab)
	if !bytes.Equal(readAll(t, starterRepository+"/README.md"), readAll(t, manifestLab+"/task.md")) {
		t.Error("the starter's README differs from task.md")
	}
	self, err := os.Executable() // which acts as kuberow
	must(t, err)
	packed, err := l.Packed()
	must(t, err)
	setup := string(readAll(t, manifestLab+"/setup.txt"))
	corrected := editedExample(t, "setup.txt", setup, setup+"\nkubectl create configmap extra\n")
	repacked, err := corrected.Packed()
	must(t, err)
	downloads := map[string][]byte{"/kuberow": readAll(t, self), "/lab": packed, "/corrected": repacked}
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if downloads[r.URL.Path] == nil {
			w.WriteHeader(http.StatusNotFound)
		}
		_, _ = w.Write(slices.Concat(downloads[r.URL.Path], []byte(r.URL.RawQuery)))
	}))
	defer server.Close()
	checksum := fmt.Sprintf("%x", sha256.Sum256(downloads["/kuberow"]))
	right := shopAnswer(t)
	wrong := shopAnswer(t, "targetPort: 80", "targetPort: 81")
	for name, c := range map[string]struct {
		answer, setting, value, want string
		checkedWith                  *lab.Lab
	}{
		"right":          {right, "", "", "10 of 10 points\n    Graded by kuberow v", l},
		"wrong":          {wrong, "", "", "The targetPort is 81", l},
		"file name":      {right, "KUBEROW_SHA256", checksum + "  bin/kuberow-linux-amd64", "10 of 10 points", l},
		"corrected lab":  {right, "LAB_URL", server.URL + "/corrected", "10 of 10 points", corrected},
		"changed binary": {right, "KUBEROW_URL", server.URL + "/kuberow?appended", "has another checksum", nil},
		"no checksum":    {right, "KUBEROW_SHA256", "", "has another checksum", nil},
		"missing lab":    {right, "LAB_URL", server.URL + "/gone", "Not checked: " + server.URL + "/gone", nil},
	} {
		t.Run(name, func(t *testing.T) {
			settings := map[string]string{
				"KUBEROW_URL": server.URL + "/kuberow", "KUBEROW_SHA256": checksum, "LAB_URL": server.URL + "/lab",
			}
			settings[c.setting] = c.value
			summary, err := runWorkflow(t, c.answer, settings)
			passes := c.answer == right && c.checkedWith != nil
			if (err == nil) != passes || !strings.Contains(summary, c.want) {
				t.Errorf("%v; want %q in the summary:\n%s", err, c.want, summary)
			}
			for _, version := range []*lab.Lab{l, corrected} {
				if strings.Contains(summary, version.Digest()) != (version == c.checkedWith) {
					t.Errorf("the summary is wrong about the digest %s:\n%s", version.Digest(), summary)
				}
			}
		})
	}
}
