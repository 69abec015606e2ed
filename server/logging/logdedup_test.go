package logging

import (
	"bytes"
	"context"
	"log/slog"
	"testing"
	"time"
)

func TestAWarningIsRepeatedOnceAMinute(t *testing.T) {
	var out bytes.Buffer
	noTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	h := WithoutRepeats(slog.NewTextHandler(&out, &slog.HandlerOptions{ReplaceAttr: noTime}))
	start := time.Unix(0, 0)
	say := func(h slog.Handler, second int, level slog.Level, message, about string) {
		t.Helper()
		r := slog.NewRecord(start.Add(time.Duration(second)*time.Second), level, message, 0)
		r.AddAttrs(slog.String("about", about))
		if err := h.Handle(context.Background(), r); err != nil {
			t.Fatal(err)
		}
	}
	for second := range 70 {
		say(h, second, slog.LevelWarn, "full", "disk")
	}
	say(h, 70, slog.LevelWarn, "full", "moon")
	say(h.WithAttrs([]slog.Attr{slog.Int("n", 1)}), 70, slog.LevelWarn, "full", "moon")
	say(h, 71, slog.LevelInfo, "fine", "")
	say(h, 71, slog.LevelInfo, "fine", "")
	want := `level=WARN msg=full about=disk
level=WARN msg=full about=disk repeated=59
level=WARN msg=full about=moon
level=WARN msg=full n=1 about=moon
level=INFO msg=fine about=""
level=INFO msg=fine about=""
`
	if out.String() != want {
		t.Errorf("logged\n%swant\n%s", out.String(), want)
	}
}
