package server

import (
	"io"
	"log/slog"
	"strings"
	"testing"

	"github.com/go-logr/logr"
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
