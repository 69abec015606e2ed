package cli

import (
	"bytes"
	"compress/gzip"
	"database/sql"
	"errors"
	"io"
	"os"
	"strings"
	"testing"
)

// The 6c5e8b3 binary hosted a class in another directory, with these flags and --port 8443. The teacher downloaded a
// backup on the machine teacher.example.org, and stopped the hub.
const (
	releasedLimits  = "--max-students=2 --memory=400 --disk=64 --cpus=0.5 --idle-timeout=1h0m0s"
	releasedSignOn  = "--user-header=X-User --trusted-proxy=127.0.0.1 --trusted-proxy=::1"
	releasedMachine = "--url=https://class.example.org/ --tls-cert-file=DIR/cert --tls-private-key-file=DIR/key " +
		"--image=class:1"
)

func TestReleasedClassRemembersItsFlags(t *testing.T) {
	const ofAnyMachine = releasedSignOn + " " + releasedLimits
	const all = ofAnyMachine + " " + releasedMachine
	for name, c := range map[string]struct{ file, given, want string }{
		"a plain start":     {"class-6c5e8b3", "", all},
		"another port":      {"class-6c5e8b3", "--port 9000", all},
		"sign-on forgotten": {"class-6c5e8b3", "--user-header=", releasedLimits + " " + releasedMachine},
		"a backup":          {"class-6c5e8b3-backup", "", ofAnyMachine},
	} {
		t.Run(name, func(t *testing.T) {
			dir := useReleasedClass(t, c.file)
			o, log, err := startClass(t, c.given, nil)
			if err != nil || strings.Contains(log, "warning") {
				t.Fatalf("the start returned %v:\n%s", err, log)
			}
			_, got, _ := strings.Cut(strings.ReplaceAll(log, dir, "DIR"), "using the remembered flags ")
			if got != c.want+"\n" {
				t.Errorf("the start printed:\n%swant the flags %s", log, c.want)
			}
			if o.Limits.Memory != 400<<20 || o.port == 8443 {
				t.Errorf("the memory limit is %d, and the port %d", o.Limits.Memory, o.port)
			}
		})
	}
}

// c39096b stored no flags, so passing the header once is enough to have it remembered.
func TestReleasedClassTakesItsSignOnFlags(t *testing.T) {
	for flags, header := range map[string]string{signOn: "X-User", "--user-header=": ""} {
		t.Run(flags, func(t *testing.T) {
			useReleasedClass(t, "class-c39096b")
			setAccounts(t, "login = 'ada' WHERE name = 'Ada'")
			for _, line := range []string{flags, ""} {
				o, log, err := startClass(t, line, nil)
				if err != nil || o.UserHeader != header || strings.Contains(log, "warning") {
					t.Errorf("after %q, the header is %q (%v):\n%s", flags, o.UserHeader, err, log)
				}
			}
		})
	}
}

// A roster does not show whether its class used single sign-on.
func TestReleasedClassWithoutFlagsNeedsTheHeader(t *testing.T) {
	for name, c := range map[string]struct{ file, accounts string }{
		"no logins":               {"class-c39096b", "login = ''"},
		"only names and logins":   {"class-c39096b", "login = name"},
		"an assistant's login":    {"class-768a19b", "login = ''"},
		"a roster with IDs":       {"class-c39096b", "login = name, number = id"},
		"a roster with addresses": {"class-c39096b", "login = name, email = name || '@example.org'"},
	} {
		t.Run(name, func(t *testing.T) {
			useReleasedClass(t, c.file)
			setAccounts(t, c.accounts)
			for _, line := range []string{"", "--max-students=5", ""} {
				if _, log, err := startClass(t, line, nil); err == nil || !strings.Contains(err.Error(), "--user-header=''") {
					t.Errorf("with %q, the start returned %v:\n%s", line, err, log)
				}
			}
		})
	}
}

func setAccounts(t *testing.T, assignments string) {
	t.Helper()
	db, err := sql.Open("sqlite", "class.db")
	if err != nil {
		t.Fatal(err)
	}
	_, err = db.ExecContext(t.Context(), "UPDATE student SET "+assignments)
	if err := errors.Join(err, db.Close()); err != nil {
		t.Fatal(err)
	}
}

// useReleasedClass changes to a new directory that has the class, and files in place of its certificate and key.
func useReleasedClass(t *testing.T, name string) (dir string) {
	t.Helper()
	packed, err := os.ReadFile("../walkthrough/classroom/hub/testdata/" + name + ".db.gz")
	if err != nil {
		t.Fatal(err)
	}
	reader, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	data, err := io.ReadAll(reader)
	if err != nil {
		t.Fatal(err)
	}
	dir = classDirectory(t)
	if err := os.WriteFile("class.db", data, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir
}
