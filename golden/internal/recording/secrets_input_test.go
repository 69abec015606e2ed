package recording

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestValueInTheCommandsInputIsCompared(t *testing.T) {
	const (
		secret    = `PUT secrets/s > {stringData: {k: "X"}}`
		configMap = `PUT configmaps/c > {data: {UPSTREAM_PASS: "http://X:8080"}}`
	)
	for name, c := range map[string]struct {
		command, file, text, script string
		isCompared                  bool
	}{
		"manifest":    {"-f a.yaml", "a.yaml", "UPSTREAM_PASS: http://Quince7:8080", configMap, true},
		"directory":   {"--filename=chart", "chart/values/a.yaml", "k: Quince7", secret, true},
		"script":      {"deploy.sh", "a.yaml", "k: Quince7", secret, true},
		"base64":      {"a.yaml", "a.yaml", "k: UXVpbmNlNw==", secret, true},
		"block":       {"a.yaml", "a.yaml", "k: |\n  a\n  Quince7\n", strings.Replace(secret, "X", `a\nX\n`, 1), true},
		"not named":   {"b.yaml", "a.yaml", "k: Quince7", secret, false},
		"not held":    {"a.yaml", "a.yaml", "k: $PASSWORD", secret, false},
		"argument":    {"a.yaml Quince7", "a.yaml", "k: Quince7", secret, false},
		"hidden":      {".", ".kuberow/a.yaml", "k: Quince7", secret, false},
		"database":    {"data", "data/cluster.db", "k: Quince7", secret, false},
		"output file": {"out.yaml", "out.yaml", "k: Quince7", secret, false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			for file, text := range map[string]string{c.file: c.text, "deploy.sh": "kubectl apply -f ./a.yaml"} {
				path := filepath.Join(dir, file)
				if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
					t.Fatal(err)
				}
				if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			began := time.Now().Add(time.Hour)
			if name == "output file" {
				began = time.Now().Add(-time.Hour)
			}
			with := func(value string) *Run { return session(t, strings.ReplaceAll(c.script, "X", value)) }
			words := strings.Fields("client " + c.command)
			run := with("Quince7")
			run.ReadInput(dir, began, words, "")
			f := parse(t, "# kuberow recording, format 4\n")
			f.Append(run, words, func(words []string) string { return strings.Join(words, " ") })
			f = parse(t, f.String())
			if strings.Contains(f.String(), "Quince7") || f.HasHashes() != c.isCompared {
				t.Errorf("got\n%s", f)
			}
			if !passesWithOwnMasks(f, with("Quince7")) || passesWithOwnMasks(f, with("Medlar7")) == c.isCompared {
				t.Errorf("the wrong values pass:\n%s", f)
			}
		})
	}
}

func TestValueTypedIntoTheFileIsComparedOnAnotherServer(t *testing.T) {
	const script = `PUT secrets/s > {stringData: {typed: Quince7, read: Medlar7}}`
	run := session(t, script)
	run.ReadInput(t.TempDir(), time.Now(), nil, "client typed=Quince7")
	f, err := parse(t, newFile).Merge([]*Run{run}, false)
	if err != nil {
		t.Fatal(err)
	}
	wantVerdict(t, f, strings.Replace(script, "Medlar7", "Damson7", 1), true)
	wantVerdict(t, f, strings.Replace(script, "Quince7", "Damson7", 1), false)
}
