package logging

import (
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"k8s.io/klog/v2"
)

func TestLibraryErrorsNeedDebugLevel(t *testing.T) {
	for level, want := range map[slog.Level]bool{slog.LevelInfo: false, slog.LevelDebug: true} {
		var out strings.Builder
		handler := slog.NewTextHandler(&out, &slog.HandlerOptions{Level: level})
		logr.FromSlogHandler(debugOnly{handler}).Error(io.EOF, "stream closed")
		if logged := out.Len() > 0; logged != want {
			t.Errorf("level %s: logged %q", level, &out)
		}
	}
}

func TestLibrariesLogToTheLatestCluster(t *testing.T) {
	open := func() string {
		file, err := os.Create(filepath.Join(t.TempDir(), "log"))
		must(t, err)
		t.Cleanup(func() { must(t, file.Close()) })
		QuietLibraries(slog.New(slog.NewTextHandler(file, &slog.HandlerOptions{Level: slog.LevelDebug})))
		return file.Name()
	}
	earlier := open()
	latest := open()
	klog.ErrorS(io.EOF, "stream closed", "pod", "web")
	for path, want := range map[string]bool{earlier: false, latest: true} {
		logged, err := os.ReadFile(path)
		must(t, err)
		if strings.Contains(string(logged), `level=DEBUG msg="stream closed" err=EOF pod=web`) != want {
			t.Errorf("%s has %q; want the error there: %t", path, logged, want)
		}
	}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
