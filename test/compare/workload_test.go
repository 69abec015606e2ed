package main

import (
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

func TestSample(t *testing.T) {
	out := t.TempDir()
	args := strings.Fields("-systems kuberow -rounds 2 -sizes 25 -writes 10 -gets 30 -lists 1 -changes 5 -starts 1")
	args = append(args, "-idle=0s", "-kuberow", e2e.Kuberow(t), "-out", out)
	err := run(t.Context(), args, io.Discard, t.Output())
	if err != nil && strings.Contains(err.Error(), "in use") { // another package's test took the free port first
		err = run(t.Context(), args, io.Discard, t.Output())
	}
	must(t, err)
	r, err := readResults(filepath.Join(out, resultsFile)) // fails unless every metric has a value
	must(t, err)
	wantText(t, r.Systems[0].Versions, "+kuberow")
	if files, _ := os.ReadDir(out); len(files) != 2 {
		t.Errorf("want only the results and the report, got %v", files)
	}
}

func TestSampleAtScale(t *testing.T) {
	if runtime.GOOS != "linux" {
		t.Skip("needs Linux")
	}
	args := strings.Fields("-systems kuberow -scale 14 -steady 1ms")
	args = append(args, "-kuberow", e2e.Kuberow(t), "-kubectl", e2e.Kubectl(t), "-out", t.TempDir())
	var out strings.Builder
	err := run(t.Context(), args, &out, t.Output()) // fails unless every pod is ready, before and after a restart
	if err != nil && strings.Contains(err.Error(), "in use") {
		err = run(t.Context(), args, &out, t.Output())
	}
	must(t, err)
	wantText(t, out.String(), "### 420 pods")
}

func TestInvalidArguments(t *testing.T) {
	for args, want := range map[string]string{
		"-sizes 5,0":         `"0" is not a positive integer`,
		"-systems mysql":     `unknown system "mysql"`,
		"-lists 0":           "must be positive",
		"-bin missing":       "set -kuberow",
		"-scale 1 -render x": "cannot be used with",
		"-page other.md":     "must be the path of",
		"5000":               "unexpected argument",
	} {
		args := append([]string{"-out", t.TempDir()}, strings.Fields(args)...)
		wantError(t, run(t.Context(), args, io.Discard, io.Discard), want)
	}
}

func TestWrongResponsesFailTheRun(t *testing.T) {
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"name":"`+podName(0)+`"}`+"\n")
	}))
	defer server.Close()
	config := server.Client().Transport.(*http.Transport).TLSClientConfig
	e := endpoint{server.Listener.Addr().String(), "token", config}
	only := &trial{&cluster{endpoint: e}, 2, settings{Lists: 1, Changes: 1}, values{}, io.Discard}
	r := &round{trials: []*trial{only}}

	for want, failing := range map[string]test{
		"status 200, want 201":    only.throughput(createMany, 2, 2, e.createPod),
		"has 1 pod names, want 2": only.list(listJSON, "", jsonType, 2),
		"expected change 0":       only.watch(),
	} {
		wantError(t, r.alternate(func(*trial) []test { return []test{failing} })(t.Context()), want)
	}
	if len(only.values) > 0 {
		t.Errorf("failed tests recorded %v", only.values)
	}
}

func TestWatcherNeedsEveryChange(t *testing.T) {
	changes := []*change{newChange(endpoint{}, 0, 0), newChange(endpoint{}, 1, 0)}
	must(t, receive(strings.NewReader("#0#\n#1#\n"), 0, changes))
	wantError(t, receive(strings.NewReader("#0#\n#0#\n"), 1, changes), "expected change 1")
	wantError(t, receive(strings.NewReader("#0#\n"), 2, changes), "did not receive change 1")
}

func TestNamesAreCountedAcrossWrites(t *testing.T) {
	text := []byte(podName(1) + "zpod z" + podPrefix + podPrefix)
	for size := 1; size <= len(text); size++ {
		var counter nameCounter
		for chunk := range slices.Chunk(text, size) {
			_, err := counter.Write(chunk)
			must(t, err)
		}
		if counter.count != 3 {
			t.Errorf("writes of %d bytes: got %d names, want 3", size, counter.count)
		}
	}
}

func TestSpread(t *testing.T) {
	for size, want := range map[int][]int{3: {0, 1, 2, 0}, 4: {0, 1, 2, 3}, 10: {0, 2, 5, 7}} {
		for i, pod := range want {
			if got := spread(i, len(want), size); got != pod {
				t.Errorf("spread(%d, %d, %d) = %d, want %d", i, len(want), size, got, pod)
			}
		}
	}
}
