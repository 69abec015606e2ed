//go:build linux

package releasebench

import (
	"fmt"
	"io"
	"net/http"
	"os/exec"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
)

// BenchmarkRollout measures the server's CPU time for replacing 500 pods, which includes finding each write's cause.
func BenchmarkRollout(b *testing.B) {
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		home := b.TempDir()
		server := e2e.Serve(b, inHome(home, binary, "serve", "--secure-port=0", "--container-runtime=simulated",
			"--nodes=10"))
		defer server.Kill()
		rollOut := func(change string) time.Duration {
			before := cpuTime(b, server.PID())
			for _, command := range []string{change, "rollout status deployment/web"} {
				mustRun(b, inHome(home, binary, strings.Fields("kubectl "+command)...))
			}
			return cpuTime(b, server.PID()) - before
		}
		rollOut("create deployment web --image=nginx:1.27 --replicas=500")
		return map[string]time.Duration{"rollout-cpu": rollOut("set image deployment/web nginx=nginx:1.28")}
	})
}

// BenchmarkManyPods measures the server's CPU time for starting 15,000 pods on 150 nodes.
func BenchmarkManyPods(b *testing.B) {
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		home := b.TempDir()
		server := e2e.Serve(b, inHome(home, binary, "serve", "--secure-port=0", "--container-runtime=simulated",
			"--nodes=150"))
		defer server.Kill()
		for _, command := range []string{
			"create deployment web --image=nginx:1.27 --replicas=15000", "rollout status deployment/web",
		} {
			mustRun(b, inHome(home, binary, strings.Fields("kubectl "+command)...))
		}
		return map[string]time.Duration{"pods-cpu": cpuTime(b, server.PID())}
	})
}

// BenchmarkHistory measures the CPU time of kuberow history for an object with 10,000 versions.
func BenchmarkHistory(b *testing.B) {
	dirs := map[string]string{}
	reportRatios(b, func(b *testing.B, binary string) map[string]time.Duration {
		if dirs[binary] == "" {
			dirs[binary] = b.TempDir()
			whileServing(b, binary, dirs[binary], func(url string) {
				for version := range 10000 {
					applyTemplate(b, url, version)
				}
			})
		}
		history := exec.Command(binary, "history", "podtemplate/web", "--limit=10000", "--data-dir", dirs[binary])
		if lines := strings.Count(mustRun(b, history), "\n"); lines < 10000 {
			b.Fatalf("the history has only %d lines", lines)
		}
		return map[string]time.Duration{"history-cpu": history.ProcessState.UserTime() + history.ProcessState.SystemTime()}
	})
}

func applyTemplate(b *testing.B, url string, version int) {
	body := fmt.Sprintf(`{apiVersion: v1, kind: PodTemplate, metadata: {name: web},
		template: {spec: {containers: [{name: web, image: "web:%d"}, {name: proxy, image: nginx}]}}}`, version)
	request, err := http.NewRequest(http.MethodPatch,
		url+"/api/v1/namespaces/default/podtemplates/web?fieldManager=test", strings.NewReader(body))
	e2e.Must(b, err)
	request.Header.Set("Content-Type", "application/apply-patch+yaml")
	response, err := http.DefaultClient.Do(request)
	e2e.Must(b, err)
	defer response.Body.Close()
	answer, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode > http.StatusCreated {
		b.Fatalf("%s: %s: %v", response.Status, answer, err)
	}
}
