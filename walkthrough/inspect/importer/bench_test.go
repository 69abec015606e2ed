package importer

import (
	"bufio"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// BenchmarkImport imports a list of running pods. Run one case per process: runtime-MB, the memory that Go has
// obtained from the system, never falls. It does not include SQLite's page cache.
func BenchmarkImport(b *testing.B) {
	for _, count := range []int{5_000, 50_000} {
		for _, format := range []string{"json", "yaml"} {
			b.Run(fmt.Sprintf("%s/%d", format, count), func(b *testing.B) {
				files := []string{writePods(b, format, count)}
				for b.Loop() {
					c, err := Import(b.Context(), Options{DataDir: b.TempDir(), Files: files, Log: io.Discard})
					if err != nil || c.Objects != count {
						b.Fatalf("imported %d objects: %v", c.Objects, err)
					}
				}
				var memory runtime.MemStats
				runtime.ReadMemStats(&memory)
				b.ReportMetric(float64(memory.Sys)/1e6, "runtime-MB")
			})
		}
	}
}

func writePods(b *testing.B, format string, count int) string {
	pod, err := os.ReadFile("testdata/pod.json")
	must(b, err)
	before := `{"apiVersion":"v1","items":[`
	between := ","
	after := `],"kind":"List"}`
	if format == "yaml" {
		before = "apiVersion: v1\nitems:\n"
		between = ""
		after = "kind: List\n"
		pod, err = yaml.JSONToYAML(fmt.Appendf(nil, "[%s]", pod))
		must(b, err)
	}
	file, err := os.Create(filepath.Join(b.TempDir(), "pods"))
	must(b, err)
	out := bufio.NewWriter(file) // Flush reports its errors
	for i := range count {
		_, _ = out.WriteString(before + strings.ReplaceAll(string(pod), "NUMBER", fmt.Sprint(i)))
		before = between
	}
	_, _ = out.WriteString(after)
	must(b, out.Flush())
	must(b, file.Close())
	return file.Name()
}
