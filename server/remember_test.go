package server

import (
	"bytes"
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/jmoiron/sqlx"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"

	"kuberow/server/datadir"
	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// serverLog collects a server's warnings.
type serverLog struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (l *serverLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *serverLog) want(t *testing.T, parts ...string) {
	t.Helper()
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, part := range parts {
		if !strings.Contains(l.text.String(), part) {
			t.Errorf("the log lacks %q:\n%s", part, &l.text)
		}
	}
}

func startLogged(t *testing.T, dir, flags string) (*Cluster, *serverLog) {
	t.Helper()
	log := &serverLog{}
	config := configWith(t, dir, flags)
	config.Logger = slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelWarn}))
	return mustStart(t, config), log
}

// storeSecret creates a Secret, and returns "encrypted", "plain" or "refused".
func storeSecret(t *testing.T, c *Cluster) string {
	t.Helper()
	secret, err := clientOf(t, c).CoreV1().Secrets("default").Create(t.Context(), &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{GenerateName: "s-"}, StringData: map[string]string{"a": "hunter2"},
	}, metav1.CreateOptions{})
	if apierrors.IsServiceUnavailable(err) && strings.Contains(err.Error(), "--encryption-provider-config") {
		return "refused"
	}
	must(t, err)
	kv, _, err := c.store.Get(t.Context(), "/registry/secrets/default/"+secret.Name, 0)
	must(t, err)
	if bytes.Contains(kv.Value, []byte("aHVudGVyMg==")) {
		return "plain"
	}
	return "encrypted"
}

func wantSecret(t *testing.T, c *Cluster, when, want string) {
	t.Helper()
	if got := storeSecret(t, c); got != want {
		t.Errorf("%s: a new Secret is %s, want %s", when, got, want)
	}
}

func awaitKeys(t *testing.T, c *Cluster) {
	t.Helper()
	must(t, wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, time.Minute, true,
		func(context.Context) (bool, error) { return c.encryption.Config() != nil, nil }))
}

const simulatedPods = " --container-runtime=simulated "

func TestCopiesOfAClusterKeepEncrypting(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "keys", string(keyFile("aescbc")))
	must(t, startWith(t, "data", simulatedPods+"--nodes=1 --encryption-provider-config=keys").Stop()) // no Secret yet
	must(t, datadir.Fork(t.Context(), "data", "fork", 0))
	_, saveErr := datadir.SaveSnapshot(t.Context(), "data", "snapshot", addNothing)
	must(t, saveErr)
	must(t, datadir.RestoreSnapshot(t.Context(), "snapshot", datadir.RestoreOptions{DataDir: "restored"}))
	must(t, os.CopyFS("copy", os.DirFS("data")))
	for _, dir := range []string{"data", "fork", "restored", "copy"} {
		c := startWith(t, dir, "")
		wantSecret(t, c, dir, "encrypted")
		if line := Recalled(c); !strings.Contains(line, "--nodes=1") || len(c.api.pods.Names) != 1 {
			t.Errorf("%s has the nodes %v, and says %q", dir, c.api.pods.Names, line)
		}
		must(t, c.Stop())
	}
}

func TestOnlyIdentitySwitchesEncryptionOff(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "keys", string(keyFile("aescbc")))
	must(t, startWith(t, "data", simulatedPods+"--encryption-provider-config=keys").Stop())

	must(t, os.Rename("keys", "away"))
	c, log := startLogged(t, "data", "")
	log.want(t, "this cluster encrypts Secrets", "put the file back")
	wantSecret(t, c, "without the file", "refused")
	must(t, os.Rename("away", "keys"))
	awaitKeys(t, c)
	wantSecret(t, c, "with the file back", "encrypted")
	must(t, c.Stop())

	writeFile(t, "damaged", "no keys")
	must(t, os.Rename("damaged", "keys"))
	writeFile(t, "off", string(keyFile("identity", "aescbc")))
	for _, step := range []struct{ flags, want string }{
		{"", "refused"},
		{"--encryption-provider-config=", "refused"},
		{"", "refused"},
		{"--encryption-provider-config=off", "plain"},
		{"--encryption-provider-config=", "plain"},
	} {
		c := startWith(t, "data", step.flags)
		wantSecret(t, c, "with the flags "+step.flags, step.want)
		must(t, c.Stop())
	}
}

func TestEncryptionIsInferredFromTheRows(t *testing.T) {
	const plain = `{"kind":"Secret","apiVersion":"v1","metadata":{"annotations":{"data":"k8s:enc:aescbc:v1:a:"}}}`
	const own = `{"kind":"Secret","apiVersion":"v1","metadata":{},"data":"k8s:enc:aescbc:v1:key1:AAAA"}`
	c := mustStart(t, testConfig(t.TempDir()))
	for _, step := range []struct {
		name, value string // no value deletes
		want        bool
	}{
		{"a", plain, false},
		{"b", own, true},
		{"b", "", true}, // it was the last one written
		{"c", plain, false},
		{"d", "k8s:enc:aesgcm:v1:key1:\xff\x00", true},
		{"e", plain, true},
	} {
		op := sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/secrets/default/" + step.name, Value: []byte(step.value)}
		if step.value == "" {
			op.Type = sqlstore.OpDelete
		}
		_, err := Raft(c).Propose(t.Context(), &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{op}}})
		must(t, err)
		stored, err := settings.Read(t.Context(), c.Database())
		if err != nil || stored.Encrypts() != step.want {
			t.Errorf("after %s=%q: encrypts is %v, error %v", step.name, step.value, stored.Encrypts(), err)
		}
	}
	must(t, c.Stop())
	wantSecret(t, mustStart(t, testConfig(c.DataDir())), "after a restart", "refused")
}

func TestMembersShareThatTheClusterEncrypts(t *testing.T) {
	keys := filepath.Join(t.TempDir(), "keys")
	writeFile(t, keys, string(keyFile("aescbc")))
	join := func(via *Cluster, name string) *Cluster {
		config := configWith(t, t.TempDir(), simulatedPods)
		_, config.Membership = via.invite(t, name)
		return mustStart(t, config)
	}
	first := startWith(t, t.TempDir(), simulatedPods+"--name=first --listen-peer-urls=https://127.0.0.1:0")
	second := join(first, "second")
	wantSecret(t, first, "before any member has keys", "plain")

	must(t, second.Stop())
	second = startWith(t, second.DataDir(), "--encryption-provider-config="+keys)
	wantSecret(t, second, "on the member with keys", "encrypted")
	wantSecret(t, first, "on the running member without keys", "refused")

	must(t, second.Stop())
	second = startWith(t, second.DataDir(), "")
	wantSecret(t, second, "after a restart without flags", "encrypted")
}

func TestANewMemberGetsTheClustersFlags(t *testing.T) {
	keys := filepath.Join(t.TempDir(), "keys")
	writeFile(t, keys, string(keyFile("aescbc")))
	first := startWith(t, t.TempDir(), simulatedPods+"--name=first --listen-peer-urls=https://127.0.0.1:0 "+
		"--anonymous-auth=false --encryption-provider-config="+keys)
	config := configWith(t, t.TempDir(), simulatedPods)
	_, config.Membership = first.invite(t, "second")
	second := mustStart(t, config)
	wantSecret(t, second, "on the new member", "encrypted")
	if second.api.keys.authn.Anonymous {
		t.Error("the new member accepts anonymous requests")
	}
}

func TestAStartOnLoopbackKeepsTheWorkersAddress(t *testing.T) {
	dir := t.TempDir()
	c := startWith(t, dir, "--container-runtime=none"+advertised)
	rawAPIOf(t, c).addWorker("w", 1)
	address := c.api.address()
	must(t, c.Stop())
	recorded := func() string {
		stored, err := settings.ReadFile(t.Context(), filepath.Join(dir, "cluster.db"))
		must(t, err)
		return stored.Runtime.Real.WorkerEndpoint()
	}

	c, log := startLogged(t, dir, "--bind-address=127.0.0.1")
	must(t, c.Stop())
	log.want(t, "workers that connect to "+address.String(), "nodes=w")
	if got := recorded(); got != address.String() {
		t.Errorf("after a start on loopback, the address is %q, want %s", got, address)
	}

	c, log = startLogged(t, dir, "--bind-address=127.0.0.1 --advertise-address=192.0.2.2")
	must(t, c.Stop())
	log.want(t, "workers that connect to "+address.String(), "kubelet.conf", "https://"+recorded(), "nodes=w")
}

func TestKubeletsAreNotTrustedWhileTheirCAIsMissing(t *testing.T) {
	t.Chdir(t.TempDir())
	c := startWith(t, "data", "--container-runtime=none")
	ca := string(c.api.keys.pki.CA.CertPEM)
	must(t, c.Stop())
	writeFile(t, "ca", ca)
	must(t, startWith(t, "data", "--kubelet-certificate-authority=ca").Stop())
	for i, want := range []string{"x509", "cannot verify the kubelet"} { // the mock's certificate is self-signed
		c = startWith(t, "data", "")
		api := rawAPIOf(t, c)
		name := fmt.Sprint("w", i)
		api.addWorker(name, startKubelet(t, c))
		if _, err := c.api.pods.Kubelets.Summary(t.Context(), name); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
		must(t, c.Stop())
		must(t, os.RemoveAll("ca"))
	}
}

func TestARememberedTokenFileIsPrivate(t *testing.T) {
	tokens := filepath.Join(t.TempDir(), "list.csv")
	writeFile(t, tokens, "a,ada,1\n")
	c := startWith(t, t.TempDir(), simulatedPods+"--token-auth-file="+tokens)
	must(t, c.Stop())
	if got := PrivateFiles(startWith(t, c.DataDir(), "")); len(got) != 1 || got[0] != tokens {
		t.Errorf("got %q, want %s", got, tokens)
	}
}

func TestAnImportRemembersItsFlags(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "keys", string(keyFile("aescbc")))
	c := mustStart(t, testConfig("import"))
	must(t, c.member.saveSettings(t.Context(), sqlstore.Pair{Name: datadir.ImportedSetting, Value: "a file"}))
	must(t, c.Stop())
	must(t, startWith(t, "import", "--encryption-provider-config=keys").Stop())
	must(t, datadir.Fork(t.Context(), "import", "fork", 0))
	wantSecret(t, startWith(t, "fork", ""), "in the fork", "encrypted")
}

func TestAForkOfRealNodesStartsBesideUnreadableObjects(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "keys", string(keyFile("aescbc")))
	c := startWith(t, "real", "--container-runtime=none --encryption-provider-config=keys")
	wantSecret(t, c, "with the keys", "encrypted")
	damage := sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/minions/w", Value: []byte("garbage")}
	_, err := Raft(c).Propose(t.Context(), &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{damage}}})
	must(t, err)
	must(t, c.Stop())
	must(t, os.Remove("keys"))
	must(t, datadir.Fork(t.Context(), "real", "fork", 0))
	wantSecret(t, startWith(t, "fork", ""), "in the fork", "refused")
}

// addNothing completes a snapshot that has no volumes on Docker.
func addNothing(*sqlx.DB) error { return nil }
