package recording

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"net/url"
	"strconv"
	"strings"
	"testing"
)

// installs returns the statement with which Helm stores a release.
func installs(t *testing.T, apiKey string) string {
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	const release = `{"config": {"apiKey": %q, "tag": "stable", "mode": "single"}, "manifest": "tag: stable"}`
	_, _ = fmt.Fprintf(w, release, apiKey)
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	return "PUT secrets/s > {stringData: {release: " + base64.StdEncoding.EncodeToString(packed.Bytes()) + "}}; "
}

func TestValuesOfReleasesAreMaskedInOutput(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 3))
	for range 20 {
		value := fmt.Sprintf("Quince%c%d", `@"&/\`[random.IntN(5)], random.Uint32())
		basic := base64.StdEncoding.EncodeToString([]byte("app:" + value))
		script := installs(t, value) + "print " + strings.Join(
			[]string{value, url.QueryEscape(value), strconv.Quote(value), basic, "stable"}, " ")
		f := updated(t, "$ client", script)
		for _, want := range []string{"!Quince", "!" + basic, "stable"} {
			wantPart(t, f.String(), want)
		}
		if report := f.Compare(session(t, script)); len(report) > 0 {
			t.Errorf("the recording fails: %s", report.Text("now", false))
		}
	}
}

func TestFileWithReadableValuesOfAReleaseKeepsItsVerdict(t *testing.T) {
	for value, want := range map[string]bool{"Quince-1": true, "Quince-2": false} {
		f := parse(t, "# kuberow recording, format 4\nignore request * *\n$ client\n| apiKey: Quince-1")
		if passesWithOwnMasks(f, session(t, installs(t, value)+"print apiKey: "+value)) != want {
			t.Errorf("with %s, passing must be %t", value, want)
		}
	}
}

func TestAppendedCommandWithholdsTheCredentialsOfARelease(t *testing.T) {
	f := parse(t, "# kuberow recording, format 4\n")
	f.Append(session(t, installs(t, "Quince-1")+"print done"), []string{"helm", "apiKey=Quince-1", "mode=single"},
		func(words []string) string { return strings.Join(words, " ") })
	wantPart(t, f.String(), "$ helm apiKey=<secret:1> mode=single")
}
