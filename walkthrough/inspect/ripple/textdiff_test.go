package ripple_test

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/jmoiron/sqlx"

	"kuberow/walkthrough/inspect/ripple"
)

func TestEditedLineIsShownWithContext(t *testing.T) {
	var file strings.Builder
	for i := range 100 {
		fmt.Fprintf(&file, "option_%d = on\n", i+1)
	}
	applied := func(text string) string {
		data, _ := json.Marshal(map[string]string{"app.conf": text})
		return fmt.Sprintf(`{"kind":"ConfigMap","apiVersion":"v1","data":%s,
			"metadata":{"name":"app","namespace":"default","annotations":{%q:%q}}}`,
			data, "kubectl.kubernetes.io/last-applied-configuration", `{"data":`+string(data)+"}\n")
	}
	w := newWritten(t)
	const key = "/registry/configmaps/default/app"
	from := w.write(a{person, key, applied(file.String())})
	to := w.write(a{person, key, applied(strings.Replace(file.String(), "60 = on", "60 = off", 1))})
	err := w.WithWriter(t.Context(), func(ctx context.Context, db *sqlx.Conn) error {
		_, err := db.ExecContext(ctx, `INSERT INTO resource VALUES ('/registry/configmaps/', '', 'configmaps')`)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	var diff, history strings.Builder
	rows, err := ripple.Changes(t.Context(), w.Reader(), ripple.Filter{Key: key, Limit: 1})
	if err == nil {
		err = ripple.PrintChanges(t.Context(), w.Reader(), rows, ripple.Form{Fields: true}, &history)
	}
	if err == nil {
		err = ripple.PrintDiff(t.Context(), w.Reader(), from, to, "", &diff)
	}
	const want = "59 option_59 = on - 60 option_60 = on + 60 option_60 = off 61 option_61 = on"
	for _, out := range []string{diff.String(), history.String()} {
		if err != nil || !strings.Contains(strings.Join(strings.Fields(out), " "), want) || len(out) > 800 {
			t.Errorf("%v:\n%s", err, out)
		}
	}
	history.Reset()
	err = ripple.PrintChanges(t.Context(), w.Reader(), rows, ripple.Form{Width: 70}, &history)
	if err != nil || !strings.Contains(history.String(), "app.conf line 60: option_60 = on → option_60 = off") {
		t.Error(&history)
	}
}

// A reader who deletes and inserts the printed lines gets the new text.
func TestLinesAreAPatch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 300 {
		var was, now []string
		for range 20 + random.IntN(300) {
			line := fmt.Sprint("x", random.IntN(1+random.IntN(400)))
			if random.IntN(20) > 0 {
				was = append(was, line)
			}
			if random.IntN(20) > 0 {
				now = append(now, line)
			}
		}
		lines := ripple.Field{Was: strings.Join(was, "\n"), Now: strings.Join(now, "\n")}.Lines()
		var number int
		var text string
		for _, line := range slices.Backward(lines) {
			if _, err := fmt.Sscanf(line, "- %d %s", &number, &text); err == nil && was[number-1] == text {
				was = slices.Delete(was, number-1, number)
			}
		}
		for _, line := range lines {
			if _, err := fmt.Sscanf(line, "+ %d %s", &number, &text); err == nil {
				was = slices.Insert(was, number-1, text)
			}
		}
		if !slices.Equal(was, now) {
			t.Fatalf("%q gave %q, want %q", lines, was, now)
		}
	}
}

func TestInvisibleEditsAreNamed(t *testing.T) {
	for now, want := range map[string]string{"a\nb": "no newline", "a\r\nb\n": "CRLF", "a \nb\n": "trailing space"} {
		if got := fmt.Sprint(ripple.Field{Was: "a\nb\n", Now: now}.Lines()); !strings.Contains(got, want) {
			t.Errorf("%q: got %s, want %s", now, got, want)
		}
	}
}
