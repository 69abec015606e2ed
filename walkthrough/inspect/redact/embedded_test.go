package redact_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/walkthrough/inspect/redact"
)

const (
	yamlSecret = "kind: Secret\nstringData:\n  p: hunter2\n"
	yamlHidden = "kind: Secret\nstringData:\n  p: (hidden)\n"
	jsonHidden = `{"kind":"Secret","data":{"password":"(hidden)"}}`
)

// redactString redacts text as a value of a ConfigMap.
func redactString(t *testing.T, text string) string {
	t.Helper()
	var got struct{ Data struct{ A string } }
	must(t, json.Unmarshal(redact.Value(otherKey, []byte(`{"data":{"a":`+quote(text)+`}}`)), &got))
	return got.Data.A
}

func TestOnlyTheSecretChanges(t *testing.T) {
	const (
		other    = `{ "z": 1.0,  "kind": "Namespace" }`
		template = "kind: Secret\nmetadata:\n  name: {{ .Name }}\nstringData:\n  p: hunter2\n"
	)
	for _, c := range [][2]string{
		{other + "\n" + secret + other, other + "\n" + jsonHidden + other},
		{"# note\n--- " + secret + "\n---\nb:  1", "# note\n--- " + jsonHidden + "\n---\nb:  1"},
		{"a:  1 # x\n---\n" + yamlSecret + "---\nb:  1", "a:  1 # x\n---\n" + yamlHidden + "---\nb:  1"},
		{"a: 1\n---\n" + template + "---\nb: {{ x }}", "a: 1\n---\n(hidden)\n---\nb: {{ x }}"},
		{crlf("a: 1\n---\n" + yamlSecret + "---\n"), crlf("a: 1\n---\n" + yamlHidden + "---\n")},
		{"a: 1\r---\rkind: Secret\rdata: {{ x }}\r---\rb: 1", "a: 1\r---\n(hidden)\r---\rb: 1"},
		{"'kind': 'Secret'\n\"stringData\": {p: hunter2} # hunter2\n", yamlHidden},
		{"kind: SecretList\nitems:\n- data: {p: eA==}\n", "items:\n- data:\n    p: (hidden)\nkind: SecretList\n"},
		{"a: 1\n# kind: Secret\n# stringData: {p: hunter2}\n", "a: 1\n"},
		{"cannot apply " + secret + ": forbidden", "(hidden)"},
		{yamlSecret + "kind: Namespace\n", "(hidden)\n"},
		{"echo " + base64Of(yamlSecret) + " | base64 -d", "echo " + base64Of(yamlHidden) + " | base64 -d"},
		{`{"kind":"\u0053ecret","data":{"password":"eA=="}}`, jsonHidden},
		{
			`{"kind":"Secret","data":{"p":"eA=="},"name":"db","sync":true}`,
			`{"kind":"Secret","data":{"p":"(hidden)"},"name":"db","sync":true}`,
		},
	} {
		if got := redactString(t, c[0]); got != c[1] {
			t.Errorf("%q\nbecame %q\n  want %q", c[0], got, c[1])
		}
	}
}

func TestLookalikesAreUnchanged(t *testing.T) {
	for _, text := range []string{
		`{"apiVersion":"vault.example/v1","kind":"Secret","metadata":{"annotations":{"a":"b"}},"data":{"a":1}}`,
		"apiVersion: vault.example/v1\nkind: SecretList\nitems: [{data: {a: 1}}]\n",
		"apiVersion: vault.example/v1\nkind: Secret\ndata: {{ .Data }}\n",
		"kind: Gateway\ndata: 1\nrefs:\n- {kind: Secret, name: tls}\n",
		"kind: SecretStore\ndata: {{ .Data }}\n",
		`{"openAPIV3Schema":{"description":` + quote(yamlSecret) + `}}`,
		base64Of(gzipOf(strings.Repeat("no Secret here\n", 100))),
	} {
		if got := redactString(t, text); got != text {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func TestDecodingIsBounded(t *testing.T) {
	layered := yamlSecret
	for range 20 {
		layered = base64Of(layered)
	}
	aliases := "a: &a " + strings.Repeat("x", 100_000) + "\nb: [" + strings.Repeat("*a,", 30_000) + "]\n" + yamlSecret
	for name, text := range map[string]string{
		"layers":  layered,
		"aliases": aliases,
		"gzip":    base64Of(strings.Repeat(gzipOf(strings.Repeat(" ", 1<<20)), 1000) + gzipOf(yamlSecret)),
	} {
		if got := redactString(t, text); len(got) >= len(text) || strings.Contains(expose(got), plain) {
			t.Errorf("%s: %d bytes became %d: %.100q", name, len(text), len(got), got)
		}
	}
}

func TestSensitiveFiles(t *testing.T) {
	const pem = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n"
	kubeconfig := fmt.Sprintf(`{"users":[{"user":{"client-key-data":%q}}]}`, base64Of("twelve bytes"))
	for name, c := range map[string]struct{ content, want string }{
		"secret.yaml~":   {yamlSecret, "a Secret"},
		"notes.md":       {"Apply this:\n```\n" + yamlSecret + "```\n", "a Secret"},
		".s.yaml.swp":    {"b0VIM 9.0\x00\x00\x10  p: hunter2\x00stringData:\x00kind: Secret\x00", "a Secret"},
		"utf32":          {utf16Of(utf16Of(yamlSecret, false), false), "a Secret"},
		"appended":       {"a: 1\n---\n" + "\xff\xfe" + utf16Of(yamlSecret, false), "a Secret"},
		"long.log":       {strings.Repeat("a line\n", windowLines) + yamlSecret, "a Secret"},
		"kubeconfig":     {"\xff\xfe" + utf16Of(kubeconfig, false), "a private key"},
		"account.json":   {`{"key":` + quote(pem) + `}`, "a private key"},
		"key.txt":        {base64Of(pem), "a private key"},
		"backup.gz":      {gzipOf("SQLite format 3\x00"), "a database that may hold Secrets"},
		"empty":          {"", ""},
		"token.yaml":     {"kind: Secret\nmetadata:\n  annotations: {kubernetes.io/service-account.name: a}\n", ""},
		"vault.yaml":     {"apiVersion: vault.example/v1\n" + yamlSecret, ""},
		"view.txt":       {"client-key-data: DATA+OMITTED\n", ""},
		"on-purpose.zip": {"PK\x03\x04\x00" + yamlSecret, ""},
		"helm":           {"\x7fELF\x00" + yamlSecret + pem, ""},
	} {
		path := filepath.Join(t.TempDir(), name)
		must(t, os.WriteFile(path, []byte(c.content), 0o600))
		if got, err := redact.Sensitive(path); got != c.want || err != nil {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, c.want)
		}
	}
}

// windowLines puts the end of the first 4 MiB between the kind of a Secret and its data.
const windowLines = (4<<20 - len("kind: Secret\n")) / len("a line\n")
