package openssl

import (
	"crypto/x509"
	_ "embed"
	"strings"
	"testing"
	"time"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/vfs"
)

var (
	//go:embed testdata/ana.crt
	certificate []byte
	//go:embed testdata/openssl-3.0.txt
	recording string
)

// run runs a command a minute before the certificate expires.
func run(t *testing.T, command string) (output string, status int) {
	t.Helper()
	now := func() time.Time { return Parse(certificate).NotAfter.Add(-time.Minute) }
	k := kernel.New(kernel.Config{Now: now})
	defer k.Close()
	root := vfs.NewVolume(1<<20, nil)
	root.Put(vfs.Entry{Path: "/ana.crt", Mode: 0o644, Data: certificate})
	root.Put(vfs.Entry{Path: "/cut.crt", Mode: 0o644, Data: certificate[:200]})
	files := vfs.New(vfs.User{}, now, vfs.Mount{Path: "/", Volume: root})
	var out strings.Builder
	var process *kernel.Process
	var err error
	k.Do(func() {
		process, err = k.NewContainer(kernel.ContainerConfig{FS: files}).Start(kernel.Command{
			Args: strings.Fields(command), Stdout: &out, Stderr: &out,
			Program: Program(func([]byte) *x509.Certificate { return nil }),
		})
	})
	if err != nil {
		t.Fatal(err)
	}
	exit, _ := process.Result()
	return out.String(), exit.Code
}

func TestOutputMatchesOpenSSL(t *testing.T) {
	for _, entry := range strings.Split(recording, "$ ")[1:] {
		command, want, _ := strings.Cut(entry, "\n")
		got, status := run(t, command+" -in /ana.crt")
		shown, _, abridged := strings.Cut(got, "    kuberow: ")
		if status != 0 || !abridged && got != want {
			t.Errorf("%s: status %d, output\n%swant\n%s", command, status, got, want)
		}
		for line := range strings.Lines(shown) {
			if !strings.Contains("\n"+want, "\n"+line) {
				t.Errorf("%s: OpenSSL does not print %q", command, line)
			}
		}
	}
}

func TestExitStatus(t *testing.T) {
	for _, test := range []struct {
		args, output string
		status       int
	}{
		{"x509 -in /ana.crt -checkend 59", "will not expire", 0},
		{"x509 -in /ana.crt -checkend 61", "will expire", 1},
		{"x509 -in /cut.crt", "Could not read certificate from /cut.crt", 1},
		{"x509 -in /missing", "No such file", 1},
		{"x509 /ana.crt", "with -in", 1},
		{"x509 -in /ana.crt -serial", "-serial is not simulated", 126},
		{"x509 -in /ana.crt -ext nameConstraints", "nameConstraints is not simulated", 126},
		{"genrsa 2048", "openssl genrsa is not simulated", 126},
	} {
		if got, status := run(t, "openssl "+test.args); status != test.status || !strings.Contains(got, test.output) {
			t.Errorf("%s: got %d, %q; want %d, %q", test.args, status, got, test.status, test.output)
		}
	}
}
