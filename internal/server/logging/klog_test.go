package server

import (
	"errors"
	"io"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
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

// A start must not write process-wide state that another cluster reads. The race detector checks this.
func TestClustersStartWhileOthersStop(t *testing.T) {
	request := func(c *Cluster) {
		_, err := clientOf(t, c).ServerVersion() // the first request starts the flow control controller, which logs
		must(t, err)
	}
	running := mustStart(t, testConfig(t.TempDir()))
	request(running)

	var all sync.WaitGroup
	var started [2]*Cluster
	var errs [3]error
	all.Go(func() { errs[2] = running.Stop() })
	for i := range started {
		config := testConfig(t.TempDir())
		all.Go(func() { started[i], errs[i] = Start(t.Context(), config) })
	}
	all.Wait()
	must(t, errors.Join(errs[:]...))
	for _, c := range started {
		request(c)
		must(t, c.Stop())
	}
}

func TestLibrariesLogToTheLatestCluster(t *testing.T) {
	open := func() string {
		file, err := os.Create(filepath.Join(t.TempDir(), "log"))
		must(t, err)
		t.Cleanup(func() { must(t, file.Close()) })
		quietLibraries(slog.New(slog.NewTextHandler(file, &slog.HandlerOptions{Level: slog.LevelDebug})))
		return file.Name()
	}
	earlier, latest := open(), open()
	klog.ErrorS(io.EOF, "stream closed", "pod", "web")
	for path, want := range map[string]bool{earlier: false, latest: true} {
		logged, err := os.ReadFile(path)
		must(t, err)
		if strings.Contains(string(logged), `level=DEBUG msg="stream closed" err=EOF pod=web`) != want {
			t.Errorf("%s has %q; want the error there: %t", path, logged, want)
		}
	}
}
