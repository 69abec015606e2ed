package cli

import (
	"database/sql"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"kuberow/walkthrough/classroom/hub"
)

func TestEveryClassFlagHasALifetime(t *testing.T) {
	page, err := os.ReadFile("../docs/class.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## Restarting the hub\n")
	_, oneStartRow, _ := strings.Cut(section, "\n| One start only |")
	oneStartRow, _, _ = strings.Cut(oneStartRow, "\n")
	classServe().Flags().VisitAll(func(f *pflag.Flag) {
		i := slices.IndexFunc(classFlags, func(flag classFlag) bool { return flag.name == f.Name })
		if i < 0 {
			t.Errorf("decide in classFlags whether a class remembers --%s", f.Name)
			return
		}
		listed := strings.Contains(oneStartRow, "`--"+f.Name+"`")
		if !f.Hidden && listed != (classFlags[i].lifetime < ofMachine) {
			t.Errorf("docs/class.md and classFlags disagree on whether --%s applies to one start", f.Name)
		}
	})
}

// startClass goes through the flags of a start in the current directory. edit may change what it stores.
func startClass(t *testing.T, line string, edit func(*hub.Flags)) (o *classOptions, log string, err error) {
	t.Helper()
	must := func(err error) {
		if err != nil {
			t.Fatal(err)
		}
	}
	o = &classOptions{}
	c := &cobra.Command{}
	var out strings.Builder
	c.SetErr(&out)
	o.addFlags(c)
	must(c.ParseFlags(strings.Fields(line)))
	file, err := os.OpenFile("class.db", os.O_CREATE, 0o600) // which the recall then initializes
	must(err)
	must(file.Close())
	if err := o.complete(c); err != nil {
		return o, out.String(), err
	}
	if edit != nil {
		edit(&o.Flags)
	}
	text, err := json.Marshal(o.Flags)
	must(err)
	db, err := sql.Open("sqlite", "class.db")
	must(err)
	_, err = db.Exec(`INSERT OR REPLACE INTO class_flags VALUES (1, ?)`, string(text))
	must(err)
	must(db.Close())
	return o, out.String(), nil
}

const signOn = "--user-header=X-User --trusted-proxy=127.0.0.1 --trusted-proxy=::1"

func TestClassRemembersFlags(t *testing.T) {
	const tls = "--tls-cert-file=DIR/cert --tls-private-key-file=DIR/key"
	const limits = "--max-students=99 --memory=900 --disk=200 --cpus=0.5 --processes=300 --idle-timeout=1h0m0s"
	const machine = "--url=https://a.example/ " + tls + " --engine=a --engine=b --image=c --runtime=d --linux-binary=DIR/key"
	const all = signOn + " " + limits + " " + machine
	for name, c := range map[string]struct{ first, second, want string }{
		"all":                {all, "", all},
		"one start":          {"--port 1 --bind-address 0.0.0.0 --insecure-http --new-teacher-key", "", ""},
		"changed":            {"--max-students 99 --engine a --engine b", "--engine c", "--max-students=99 --engine=c"},
		"the default":        {"--max-students 99 --image c --engine a", "--max-students 60 --image= --engine=", ""},
		"sign-on forgotten":  {signOn, "--user-header=", ""},
		"another proxy":      {signOn, "--trusted-proxy=::2", "--user-header=X-User --trusted-proxy=::2"},
		"TLS forgotten":      {tls, "--tls-cert-file=", ""},
		"relative paths":     {"--tls-cert-file cert --tls-private-key-file key", "", tls},
		"an insecure URL":    {"--url http://a.example/ --insecure-http", "", "--url=http://a.example/"},
		"a rejected restart": {signOn, "--user-header=Other", signOn},
	} {
		t.Run(name, func(t *testing.T) {
			dir := classDirectory(t)
			start := func(line string) (string, error) {
				_, log, err := startClass(t, strings.ReplaceAll(line, "DIR", dir), nil)
				return strings.ReplaceAll(log, dir, "DIR"), err
			}
			if _, err := start(c.first); err != nil {
				t.Fatal(err)
			}
			if _, err := start(c.second); (err != nil) != (name == "a rejected restart") {
				t.Fatal("the second start returned ", err)
			}
			log, err := start("")
			got := strings.TrimSpace(strings.TrimPrefix(log, "kuberow: using the remembered flags"))
			if err != nil || got != c.want {
				t.Errorf("a plain start printed %q and returned %v, want %s", log, err, c.want)
			}
		})
	}
}

// classDirectory changes to a new directory that has the files cert and key.
func classDirectory(t *testing.T) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "class")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Chdir(dir)
	for _, name := range []string{"cert", "key"} {
		if err := os.WriteFile(name, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func TestClassFollowsItsFiles(t *testing.T) {
	dir := classDirectory(t)
	moved := dir + "-moved"
	rename := func(from, to string) {
		if err := os.Rename(from, to); err != nil {
			t.Fatal(err)
		}
	}
	expect := func(line, cert, text string) {
		t.Helper()
		o, log, err := startClass(t, line, nil)
		if err != nil {
			log += err.Error()
		}
		if o.cert != cert || o.UserHeader != "X-User" || !strings.Contains(log, text) {
			t.Errorf("with %q, the certificate is %q and the header %q:\n%s", line, o.cert, o.UserHeader, log)
		}
	}
	expect(signOn+" --port 8443 --tls-cert-file cert --tls-private-key-file key", "cert", "")
	rename(dir, moved)
	t.Chdir(moved)
	expect("", filepath.Join(moved, "cert"), "the last start had --port=8443")
	rename("key", "away")
	expect("", "", "cannot read the remembered --tls-private-key-file")
	expect("--bind-address 0.0.0.0", "", "plain HTTP on 0.0.0.0")
	rename("away", "key")
	expect("", filepath.Join(moved, "cert"), "")
}

func TestBackupForgetsOnlyAnotherMachine(t *testing.T) {
	host, _ := os.Hostname()
	for machine, engines := range map[string]int{host: 1, "another": 0} {
		classDirectory(t)
		_, _, err := startClass(t, signOn+" --engine a", func(f *hub.Flags) { f.BackupOf = machine })
		for range 2 {
			o, log, failure := startClass(t, "", nil)
			if err != nil || failure != nil || len(o.Engines) != engines || len(o.TrustedProxies) != 2 {
				t.Errorf("a backup from %s has %q and %q (%v, %v):\n%s", machine, o.Engines, o.proxies, err, failure, log)
			}
		}
	}
}
