package main

import (
	"encoding/xml"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kuberow/hack/figures"
	"kuberow/hack/figures/figurestest"
)

// example gives all metrics the same values, so kuberow leads in times and memory, and trails in rates.
func example() *results {
	system := func(name string, small, large float64) systemResults {
		s := systemResults{name, name + " v1", "fsync", map[int][]values{5000: {{}}, 50000: {{}}}}
		for _, m := range allMetrics {
			s.Rounds[5000][0][m.id] = small
			s.Rounds[50000][0][m.id] = large
		}
		return s
	}
	return &results{Sizes: []int{5000, 50000}, Settings: settings{Rounds: 1, Starts: 1}, Systems: []systemResults{
		system(kuberow, 100, 500), system(etcd, 200, 4000), system(kine, 400, 2000),
	}}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantText(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%s", part, text)
		}
	}
}

func wantError(t *testing.T, err error, part string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), part) {
		t.Errorf("got error %v, want one with %q", err, part)
	}
}

func report(t *testing.T, r *results) string {
	t.Helper()
	text, err := figures.Report(r.summary())
	must(t, err)
	return text
}

func TestReport(t *testing.T) {
	wantText(t, report(t, example()),
		"| kine | kine v1 | fsync |",
		"### 50,000 pods",
		"| List as JSON | 100 ms | 200 ms | 400 ms | 2.00 |",
		"| List as JSON | 500 ms | 4,000 ms | 2,000 ms | 4.00 |",
		"| Get | 100/s | 200/s | 400/s | 0.25 |",
	)
	if n := strings.Count(report(t, example()), startEmpty.label); n != 1 {
		t.Errorf("the start-up of an empty cluster is reported %d times", n)
	}
}

func TestEachRoundHasItsOwnBetterPeer(t *testing.T) {
	r := &results{Sizes: []int{5}}
	for i, times := range [][]float64{{10, 40, 20}, {30, 60, 100}, {50, 40, 80}} {
		s := systemResults{Name: []string{kuberow, etcd, kine}[i], Rounds: map[int][]values{}}
		for _, ms := range times {
			s.Rounds[5] = append(s.Rounds[5], values{listJSON.id: ms})
		}
		r.Systems = append(r.Systems, s)
	}
	wantText(t, report(t, r), "| List as JSON | 20.0 ms | 60.0 ms | 50.0 ms | 3.00 (1.00 to 4.00) |")
}

func TestReportOmitsWhatWasNotMeasured(t *testing.T) {
	r := example()
	for _, systems := range [][]systemResults{r.Systems[:1], r.Systems[1:]} {
		text := report(t, &results{Sizes: r.Sizes[:1], Systems: systems})
		for _, word := range []string{"Ratio", "Start-up", "Restart"} {
			if strings.Contains(text, word) {
				t.Errorf("unexpected %q in:\n%s", word, text)
			}
		}
	}
}

func TestChart(t *testing.T) {
	type rect struct {
		Class string `xml:"class,attr"`
		X     int    `xml:"x,attr"`
		Width int    `xml:"width,attr"`
	}
	var image struct {
		Width int    `xml:"width,attr"`
		Title string `xml:"title"`
		Desc  string `xml:"desc"`
		Rects []rect `xml:"rect"`
	}
	r := example()
	r.Systems[2].Name = "<&>"
	chart, err := figures.Chart(r.summary())
	must(t, err)
	must(t, xml.Unmarshal([]byte(chart), &image))
	wantText(t, image.Title, "etcd or <&>")
	wantText(t, image.Desc, "With 5,000 pods", "Get: 0.25.")

	bars := map[string][]rect{}
	for _, r := range image.Rects {
		bars[r.Class] = append(bars[r.Class], r)
		if r.X < 0 || r.X+r.Width > image.Width {
			t.Errorf("%+v is outside the image", r)
		}
	}
	if n := len(bars["better"]) + len(bars["worse"]); n != len(r.metrics(5000))+len(r.metrics(50000)) {
		t.Fatalf("got %d bars, want one per metric and size", n)
	}
	double := bars["better"][0]
	quarter := bars["worse"][0]
	if diff := quarter.Width - 2*double.Width; quarter.X+quarter.Width != double.X || diff < -2 || diff > 2 {
		t.Errorf("the bar for 1/4, %+v, must end at the bar for 2, %+v, and be twice as long", quarter, double)
	}
}

func TestPageRecordsTheResult(t *testing.T) {
	out := t.TempDir()
	root := figurestest.Copy(t, "../..")
	saved := filepath.Join(out, resultsFile)
	page := filepath.Join(root, manualPage)
	render := func(r *results) error {
		must(t, r.write(saved))
		return run(t.Context(), []string{"-render", saved, "-out", out, "-page", page}, io.Discard, io.Discard)
	}
	read := func(path ...string) string {
		text, err := os.ReadFile(filepath.Join(path...))
		must(t, err)
		return string(text)
	}
	r := example()
	r.Commit = "abc1234"
	must(t, render(r))
	wantText(t, read(root, figures.ResultsDir, "compare.json"), `"Commit": "abc1234"`)
	wantText(t, read(page), "at commit abc1234\n", "| Get | 100/s | 200/s | 400/s | 0.25 |")
	wantText(t, read(root, "docs", figures.ChartFile), "Get: 0.25.")
	wantText(t, read(root, "README.md"), "creates them 0.25 times and lists them 2.0 times")
	if !strings.Contains(read(out, reportFile), startEmpty.label) || strings.Contains(read(page), startEmpty.label) {
		t.Errorf("only %s should have the row %q", reportFile, startEmpty.label)
	}

	r.Sizes = r.Sizes[1:]
	wantError(t, render(r), "with 5,000 pods") // which the README quotes
	delete(r.Systems[1].Rounds[50000][0], get.id)
	wantError(t, render(r), "no get result for etcd with 50,000 pods")
}

func TestPercentile(t *testing.T) {
	times := []time.Duration{9 * time.Millisecond, time.Millisecond, 2 * time.Millisecond}
	if p50, p99 := percentile(times, 50), percentile(times, 99); p50 != 2 || p99 != 9 {
		t.Errorf("got %v and %v, want 2 and 9", p50, p99)
	}
}
