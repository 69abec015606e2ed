package controlplane

import (
	"fmt"
	"path"
	"strings"
	"testing"

	"kuberow/internal/model/nodeos"
)

func TestWrongCredentials(t *testing.T) {
	for _, test := range []struct{ component, flags, fails string }{
		{nodeos.APIServer, "etcd-cafile=ca.crt", "handshake failed: tls: failed to verify certificate: x509"},
		{nodeos.APIServer, "etcd-certfile=apiserver.crt", "private key does not match"},
		{nodeos.APIServer, "etcd-certfile=apiserver.crt etcd-keyfile=apiserver.key", "unknown certificate authority"},
		{nodeos.APIServer, "etcd-certfile=etcd/peer.crt etcd-keyfile=etcd/peer.key", ""},
		{nodeos.APIServer, "client-ca-file=etcd/ca.crt", "authenticate the request: x509"},
		{nodeos.APIServer, "client-ca-file=ca.key", "any valid RSA or ECDSA certificates"},
		{nodeos.APIServer, "tls-cert-file=apiserver.key", "but did find a private key"},
		{nodeos.APIServer, "tls-cert-file=../scheduler.conf", "any PEM data in certificate input"},
		{nodeos.APIServer, "tls-private-key-file=apiserver.crt", "a certificate rather than a key"},
		{nodeos.APIServer, "tls-cert-file=etcd/peer.crt tls-private-key-file=etcd/peer.key", "bad certificate"},
		{nodeos.APIServer, "service-account-key-file=sa.key", ""},
		{nodeos.APIServer, "service-account-signing-key-file=ca.key", "invalid bearer token"},
		{nodeos.Etcd, "trusted-ca-file=ca.crt", "rejected connection: tls: failed to verify"},
		{nodeos.Etcd, "key-file=etcd/peer.key", "private key does not match"},
		{nodeos.ControllerManager, "cluster-signing-key-file=sa.key", "private key does not match"},
	} {
		var edits []string
		for flag := range strings.FieldsSeq(test.flags) {
			edits = append(edits, "--"+strings.Replace(flag, "=", "="+pkiDir, 1))
		}
		n := newNode(t, nil)
		n.start(t, test.component, edits...)
		_, running := n.server.running[test.component]
		if running != (test.fails == "") || !strings.Contains(n.log.String(), test.fails) {
			t.Errorf("%s: running: %t, log: %q; want the error %q", test.flags, running, &n.log, test.fails)
		}
	}
}

func TestEveryPlaceholderCertificateHasAModel(t *testing.T) {
	n := newNode(t, nil)
	for _, file := range n.Files() {
		want := path.Ext(file.Path) == ".crt" && file.Path != nodeos.CAFile
		if got := n.Certificate(Identify(file.Data), "cluster.local") != nil; got != want {
			t.Errorf("%s has a model: %t", file.Path, got)
		}
	}
	if got := fmt.Sprint(n.Certificate("apiserver.crt", "cluster.local").IPAddresses); got != "[10.96.0.1 10.0.0.1]" {
		t.Errorf("the API server's addresses are %s", got)
	}
}

func TestMisspelledComponentIsRecognized(t *testing.T) {
	n := newNode(t, nil)
	for name, c := range n.components {
		for i := range name {
			misspell := strings.NewReplacer(name, name[:i]+"xx"+name[i+1:]).Replace
			command := []string{misspell(name)}
			for flag, value := range c.defaults {
				command = append(command, misspell("--"+flag+"="+value))
			}
			if !n.IsComponent(command, misspell(c.image)) {
				t.Errorf("%s is not recognized", command[0])
			}
			if n.IsComponent(command, "example.com/own:1") || n.IsComponent(command[:2], misspell(c.image)) {
				t.Errorf("another program named %s is taken for a component", command[0])
			}
		}
	}
}
