package redact_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/api/auth"
	"kuberow/api/encryption"
	"kuberow/walkthrough/inspect/redact"
)

const (
	sampleKey        = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY="
	encryptionConfig = `apiVersion: apiserver.config.k8s.io/v1
kind: EncryptionConfiguration
resources:
- resources: [secrets]
  providers:
  - aescbc:
      keys:
      - name: key1
        secret: ` + sampleKey + "\n"
)

// wantSensitive returns the path of the file.
func wantSensitive(t *testing.T, name, content, want string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	must(t, os.WriteFile(path, []byte(content), 0o600))
	if got, err := redact.Sensitive(path); got != want || err != nil {
		t.Errorf("%s: got %q, %v; want %q for\n%.500q", name, got, err, want, content)
	}
	return path
}

// savedAs returns the encodings that the server reads.
func savedAs(text string) []string {
	return []string{
		text, "\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n"), strings.ReplaceAll(text, "\n", "\r"),
		"\xff\xfe" + utf16Of(text, false), "\xfe\xff" + utf16Of(text, true),
	}
}

func TestEveryAcceptedEncryptionConfigurationIsSensitive(t *testing.T) {
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(encryptionConfig) }
	for name, text := range map[string]string{
		"yaml":      encryptionConfig,
		"aesgcm":    with("aescbc", "aesgcm"),
		"secretbox": with("aescbc", "secretbox"),
		"short key": with(sampleKey, "MDEyMzQ1Njc4OWFiY2RlZg=="),
		"old kind":  with("apiserver.config.k8s.io/v1", "v1", "EncryptionConfiguration", "EncryptionConfig"),
		"capitals":  with("aescbc", "AESCBC", "secret:", "Secret:"),
		"escapes":   with("aescbc", `"\x61escbc"`, "secret:", `"s\u0065cret":`),
		"alias":     with("key1", "&k "+sampleKey, "secret: "+sampleKey, "secret: *k"),
		"tag":       with(sampleKey, "!!str "+sampleKey),
		"wrapped":   with(sampleKey, "|\n          "+sampleKey[:8]+"\n          "+sampleKey[8:]),
		"json": `{"apiVersion":"apiserver.config.k8s.io/v1","kind":"EncryptionConfiguration","resources":[{"resources":
			["secrets"],"providers":[{"aescbc":{"keys":[{"name":"k","secret":"` + sampleKey + `"}]}}]}]}`,
	} {
		for _, content := range savedAs(text) {
			if _, err := encryption.Parse([]byte(content)); err != nil {
				t.Errorf("%s: the server rejects %q: %v", name, content, err)
			}
			wantSensitive(t, name, content, "an encryption key")
		}
	}
}

func TestTokenFilesAreSensitive(t *testing.T) {
	for name, text := range map[string]string{
		"tokens.csv": "abc,ada,1\n",
		"random.csv": "31ada4fd-adec-460c-809a-9e56ceb75269,ada,1\n",
		"groups.csv": "abc,ada,1\ndef,grace,2,\"staff,system:masters\" \n",
		"named.csv":  "ada-token,ada,1\n",
	} {
		for _, content := range savedAs(text) {
			_, err := auth.ReadTokenFile(wantSensitive(t, name, content, "a token"))
			must(t, err)
		}
	}
}

func TestKeysInOtherFiles(t *testing.T) {
	const kubeconfig = "current-context: a\nusers: [{name: a, user: {token: TOKEN}}]\n"
	for name, c := range map[string]struct{ content, want string }{
		"notes.md":      {"Save this:\n```\n" + encryptionConfig + "```\n", "an encryption key"},
		"keys.b64":      {base64Of(encryptionConfig), "an encryption key"},
		"keys.gz":       {gzipOf(encryptionConfig), "an encryption key"},
		"padded.key":    {"-----BEGIN EC PRIVATE KEY----- \nAAAA\n-----END EC PRIVATE KEY----- \n", "a private key"},
		"kubeconfig":    {strings.Replace(kubeconfig, "TOKEN", "abcdef.0123456789abcdef", 1), "a token"},
		"view.yaml":     {strings.Replace(kubeconfig, "TOKEN", "REDACTED", 1), ""},
		"template.yaml": {strings.Replace(encryptionConfig, sampleKey, "<BASE 64 ENCODED SECRET>", 1), ""},
		"roster.csv":    {"name,email,id\nAda Lovelace,ada@example.org,1\ngrace,grace@example.org,2\n", ""},
		"tokens.md":     {"Create a token, log in, and list the pods.\n", ""},
	} {
		wantSensitive(t, name, c.content, c.want)
	}
}
