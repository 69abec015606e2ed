package test

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/client-go/util/cert"

	"kuberow/test/e2e"
)

// The drafts in this folder use each subcommand of kubectl.
const kubectlDrafts = "testdata/kubectl/*.txt"

var helpSection = regexp.MustCompile(`(?m)^\w.*Commands.*:\n((?:  .*\n)+)`)

// subcommands returns the commands below one that have no subcommands of their own, according to kubectl's help.
func subcommands(t *testing.T, words ...string) (leaves []string) {
	t.Helper()
	help := exec.CommandContext(t.Context(), e2e.Kubectl(t), append(words, "--help")...)
	help.Env = []string{"HOME=" + t.TempDir()} // without plugins
	text, err := help.Output()
	e2e.Must(t, err)
	for _, section := range helpSection.FindAllSubmatch(text, -1) {
		for line := range strings.Lines(string(section[1])) {
			leaves = append(leaves, subcommands(t, append(words, strings.Fields(line)[0])...)...)
		}
	}
	if leaves == nil {
		return []string{strings.Join(words, " ")}
	}
	return leaves
}

func TestDraftsUseEverySubcommandOfKubectl(t *testing.T) {
	t.Parallel()
	needBinary(t)
	files, err := filepath.Glob(kubectlDrafts)
	e2e.Must(t, err)
	var drafts strings.Builder
	for _, file := range files {
		drafts.WriteString(readPage(t, file))
	}
	all := subcommands(t)
	if len(all) < 90 {
		t.Fatalf("found only these subcommands: %q", all)
	}
	for _, name := range all {
		if !regexp.MustCompile(`(?m)^\$ .*kubectl ` + name + `( |$)`).MatchString(drafts.String()) {
			t.Errorf("no draft uses kubectl %s", name)
		}
	}
}

// newCredentials returns variables that lead to a key pair and hold a certificate signing request.
func newCredentials(t *testing.T) []string {
	t.Helper()
	dir := t.TempDir()
	certificate, key, err := cert.GenerateSelfSignedCertKey("shop.example", nil, nil)
	e2e.Must(t, err)
	e2e.Must(t, os.WriteFile(filepath.Join(dir, "tls.crt"), certificate, 0o600))
	e2e.Must(t, os.WriteFile(filepath.Join(dir, "tls.key"), key, 0o600))
	signer, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	e2e.Must(t, err)
	template := &x509.CertificateRequest{Subject: pkix.Name{CommonName: "ada"}}
	request, err := x509.CreateCertificateRequest(rand.Reader, template, signer)
	e2e.Must(t, err)
	encoded := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE REQUEST", Bytes: request})
	return []string{"KEYS=" + dir, "REQUEST=" + base64.StdEncoding.EncodeToString(encoded)}
}

var expectedFailure = regexp.MustCompile(`(?m)^\? \d+$`)

func TestKubectlPassesItsFirstReplay(t *testing.T) {
	t.Parallel()
	needBinary(t)
	files, err := filepath.Glob(kubectlDrafts)
	e2e.Must(t, err)
	bin := t.TempDir()
	e2e.Must(t, os.Symlink(e2e.Kubectl(t), filepath.Join(bin, "kubectl")))
	env := append(os.Environ(), "PATH="+bin+string(os.PathListSeparator)+os.Getenv("PATH"), "HOME="+t.TempDir())
	env = append(env, newCredentials(t)...)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			t.Parallel()
			draft := readPage(t, file)
			path := filepath.Join(t.TempDir(), filepath.Base(file))
			e2e.Must(t, os.WriteFile(path, []byte(draft), 0o600))
			for _, args := range [][]string{{"replay", "--update", path}, {"replay", path}} {
				cmd := exec.CommandContext(t.Context(), e2e.Kuberow(t), args...)
				cmd.Env = env
				if out, err := cmd.CombinedOutput(); err != nil {
					t.Fatalf("%s: %v\n%s", args, err, out)
				}
			}
			recorded := readPage(t, path)
			if len(expectedFailure.FindAllString(recorded, -1)) != len(expectedFailure.FindAllString(draft, -1)) {
				t.Errorf("a command failed:\n%s", recorded)
			}
		})
	}
}
