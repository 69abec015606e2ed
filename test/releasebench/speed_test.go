//go:build linux

package releasebench

import (
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"kuberow/test/e2e"
)

var (
	releaseBinary = flag.String("release-binary", "", "binary of the release")
	currentBinary = flag.String("binary", "", "binary of the working tree")
)

func BenchmarkAgainstRelease(b *testing.B) { reportRatios(b, timeOneCluster) }

// reportRatios reports the figures of the current binary divided by those of the last release, and returns the former.
// The two take turns, and each result is the median of the rounds.
func reportRatios[T time.Duration | float64](b *testing.B, measure func(*testing.B, string) map[string]T) map[string]T {
	ratios := map[string][]float64{}
	current := map[string][]T{}
	binaries := []string{*releaseBinary, *currentBinary}
	for b.Loop() {
		figures := map[string]map[string]T{}
		for _, binary := range binaries {
			figures[binary] = measure(b, binary)
		}
		for name, figure := range figures[*currentBinary] {
			ratios[name] = append(ratios[name], float64(figure)/float64(figures[*releaseBinary][name]))
			current[name] = append(current[name], figure)
		}
		b.Log("release:", figures[*releaseBinary], "current:", figures[*currentBinary])
		slices.Reverse(binaries)
	}
	medians := map[string]T{}
	for name := range ratios {
		b.ReportMetric(median(ratios[name]), name+"-ratio")
		medians[name] = median(current[name])
	}
	return medians
}

func median[T time.Duration | float64](values []T) T {
	slices.Sort(values)
	return values[len(values)/2]
}

func timeOneCluster(b *testing.B, binary string) map[string]time.Duration {
	dir := b.TempDir()
	times := map[string]time.Duration{}
	times["first-start"] = whileServing(b, binary, dir, func(url string) {
		times["configmaps"] = timeCreates(b, url+"/api/v1/namespaces/default/configmaps")
		times["secrets"] = timeCreates(b, url+"/api/v1/namespaces/default/secrets")
	})
	times["restart"] = whileServing(b, binary, dir, func(string) {})
	return times
}

// whileServing returns how long a server took to become ready. use gets the URL of its HTTP port.
func whileServing(b *testing.B, binary, dir string, use func(url string)) time.Duration {
	free, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	address := free.Addr().(*net.TCPAddr)
	if err := free.Close(); err != nil {
		b.Fatal(err)
	}
	cmd := exec.Command(binary, "serve", "--data-dir", dir, "--secure-port=0",
		"--container-runtime=simulated", fmt.Sprint("--insecure-port=", address.Port))
	began := time.Now()
	server := e2e.Serve(b, cmd)
	took := time.Since(began)
	use("http://" + address.String())
	e2e.Must(b, server.Stop(os.Interrupt))
	return took
}

func timeCreates(b *testing.B, url string) time.Duration {
	const count = 500
	began := time.Now()
	for i := range count {
		body := fmt.Sprintf(`{"metadata": {"name": "object-%d"}, "data": {"key": "dmFsdWU="}}`, i)
		response, err := http.Post(url, "application/json", strings.NewReader(body))
		if err != nil {
			b.Fatal(err)
		}
		answer, err := io.ReadAll(response.Body)
		_ = response.Body.Close()
		if err != nil || response.StatusCode != http.StatusCreated {
			b.Fatalf("%s: %s: %v", response.Status, answer, err)
		}
	}
	return time.Since(began)
}
