package server

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"kuberow/server/settings"
	"kuberow/sqlstore"
)

// recordedFlags has a value for every flag that is remembered in the row "flags". Those of real nodes come last.
var recordedFlags = []string{
	`--nodes=5 --max-pods=20 --node-capacity=cpu=1,memory=1Gi --node-capacity=cpu=2 --zones=x,y
	--tls-cert-file=/f --tls-private-key-file=/f --retain-revisions=-1 --event-ttl=2h0m0s
	--encryption-provider-config=/f --encryption-provider-config-automatic-reload=true
	--service-node-port-range=1000-2000 --cluster-cidr=10.9.0.0/16 --cluster-subnet=10.8.0.0/13
	--cluster-gateway=10.9.0.7 --cluster-domain=example.test --anonymous-auth=false --client-ca-file=/f
	--token-auth-file=/f --service-account-signing-key-file=/f --service-account-key-file=/f
	--service-account-issuer=https://issuer.test --api-audiences=a,b --oidc-issuer-url=https://oidc.test
	--oidc-client-id=id --oidc-username-claim=email --oidc-username-prefix=u: --oidc-groups-claim=groups
	--oidc-groups-prefix=g: --oidc-required-claim=a=b,c=d --oidc-signing-algs=ES256 --oidc-ca-file=/f
	--requestheader-client-ca-file=/f --requestheader-allowed-names= --requestheader-username-headers=U
	--requestheader-uid-headers=I --requestheader-group-headers=G --requestheader-extra-headers-prefix=E
	--proxy-client-cert-file=/f --proxy-client-key-file=/f --authorization-mode=RBAC
	--enable-admission-plugins=AlwaysPullImages --disable-admission-plugins=LimitRanger
	--admission-control-config-file=/f`,
	`--image-repository=mirror.test --kubelet-certificate-authority=/f --kubelet-client-certificate=/f
	--kubelet-client-key=/f --kubelet-preferred-address-types=Hostname --kubelet-timeout=1m0s`,
}

func TestAPlainStartRecallsEveryRememberedFlag(t *testing.T) {
	for i, runtime := range []string{"simulated", "none"} {
		c := newPaperCluster(t, "/f")
		first := c.start(recordedFlags[i] + " --container-runtime=" + runtime)
		second := c.start("--container-runtime=" + runtime)
		if got, want := recalledArgs(second), strings.Join(strings.Fields(recordedFlags[i]), " "); got != want {
			t.Errorf("recalled\n%s, want\n%s", got, want)
		}
		before := first.Flags
		after := second.Flags
		before.Given = nil
		after.Given = nil
		if fmt.Sprint(before) != fmt.Sprint(after) || len(second.RowsToSave()) > 0 {
			t.Errorf("the second start has\n%+v, want\n%+v, and saves %v", after, before, second.RowsToSave())
		}
	}
	// These have rows or objects of their own, and tests that restart a server.
	apart := strings.Fields(`clock container-runtime pod-simulation system-pods node-names control-plane-endpoint
		separate-nodes node-cidr-mask-size service-cluster-ip-range name listen-peer-urls initial-advertise-peer-urls`)
	for _, flag := range settings.AllFlags() {
		tested := strings.Contains(strings.Join(recordedFlags, " "), "--"+flag.Name+"=") || slices.Contains(apart, flag.Name)
		if tested != (flag.Lifetime == settings.Remembered) {
			t.Errorf("--%s: the table and this test disagree about whether it is remembered", flag.Name)
		}
	}
}

func TestLaterFlagsReplaceRememberedOnes(t *testing.T) {
	for _, test := range []struct{ first, second, want string }{
		{"--nodes=5 --zones=x", "--nodes=2", "--nodes=2 --zones=x"},
		{"--nodes=5 --zones=x", "--nodes=3", "--zones=x"},
		{"--zones=", "", "--zones="},
		{"--token-auth-file=f", "", "--token-auth-file=/work/f"},
		{"--token-auth-file=f", "--token-auth-file=", ""},
		{"--node-capacity=cpu=1 --service-account-key-file=f", "--node-capacity= --service-account-key-file=", ""},
		{"--tls-cert-file=f --tls-private-key-file=f", "--tls-cert-file=", ""},
		{"--oidc-issuer-url=a --oidc-required-claim=a=b", "--oidc-issuer-url=b", "--oidc-issuer-url=b"},
		{"--oidc-issuer-url=a", "--oidc-client-id=c", "--oidc-issuer-url=a --oidc-client-id=c"},
		{"--cluster-cidr=10.9.0.0/16 --cluster-gateway=10.9.0.7", "--cluster-cidr=10.7.0.0/16", "--cluster-cidr=10.7.0.0/16"},
		{
			"--disable-admission-plugins=A,B", "--enable-admission-plugins=A",
			"--enable-admission-plugins=A --disable-admission-plugins=B",
		},
		{"--insecure-port=0 --controllers=-* --fault-injection --bind-address=0.0.0.0", "", ""},
	} {
		c := newPaperCluster(t, "/work/f")
		c.start(test.first + " --container-runtime=simulated")
		c.start(test.second)
		if got := recalledArgs(c.start("")); got != test.want {
			t.Errorf("after %q and %q: recalled %q, want %q", test.first, test.second, got, test.want)
		}
	}
}

func TestARememberedFileIsFoundAfterAMove(t *testing.T) {
	for _, test := range []struct{ name, file, dataDir, files, want string }{
		{"the directory moved", "keys", "/new/data", "/work/keys", "/work/keys"},
		{"both moved", "keys", "/new/data", "/new/keys", "/new/keys"},
		{"another file is nearby", "keys", "/new/data", "/work/keys /new/keys", "/work/keys"},
		{"a copy has its own", "data/keys", "/copy", "/work/data/keys /copy/keys", "/copy/keys"},
		{"a fork has none", "data/keys", "/fork", "/work/data/keys", "/work/data/keys"},
	} {
		c := newPaperCluster(t)
		c.start("--encryption-provider-config=" + test.file)
		c.host = strings.Fields(test.files)
		for range 2 {
			if got := c.start("--data-dir=" + test.dataDir).EncryptionConfigFile; got != test.want {
				t.Errorf("%s: got %s, want %s", test.name, got, test.want)
			}
		}
	}
}

func TestACopiedProjectOutlivesItsOriginal(t *testing.T) {
	c := newPaperCluster(t, "/work/keys", "/copy/keys")
	c.start("--encryption-provider-config=keys")
	c.start("--data-dir=/copy/data")
	c.host = fakeHost{"/copy/keys"}
	if got := c.start("--data-dir=/copy/data").EncryptionConfigFile; got != "/copy/keys" {
		t.Errorf("got %s, want the copy's own file", got)
	}
}

func TestAMissingFileIsReportedAndNotForgotten(t *testing.T) {
	const flags = "--oidc-issuer-url=https://oidc.test --oidc-ca-file=/ca"
	c := newPaperCluster(t)
	c.start(flags)
	s := c.start("")
	if s.OIDC.IssuerURL != "" || len(s.Warnings) != 1 || !strings.Contains(fmt.Sprint(s.Warnings), "--oidc-ca-file=/ca") {
		t.Errorf("without its CA, the issuer is %q, and the warnings are %v", s.OIDC.IssuerURL, s.Warnings)
	}
	c.host = fakeHost{"/ca"}
	if got := recalledArgs(c.start("")); got != flags {
		t.Errorf("with the file back, recalled %q", got)
	}
}

func TestDamagedRememberedFlagsAreNotIgnored(t *testing.T) {
	for text, want := range map[string]string{
		`{"flags":`: `the row "flags"`,
		`{"flags":{"authorization-mode":["Nobody"]}}`: "a remembered flag is invalid",
		`{"flags":{"anonymous-auth":["perhaps"]}}`:    "--anonymous-auth",
	} {
		c := newPaperCluster(t)
		c.stored.Rows["flags"] = text
		if _, err := c.resolve(""); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}

func TestEachMemberRemembersItsOwnFlags(t *testing.T) {
	c := newPaperCluster(t, "/one", "/two")
	c.stored.ClusterID = 7
	for id := range uint64(4) {
		c.stored.Members = append(c.stored.Members, sqlstore.Member{ID: id + 1, PeerURL: "https://127.0.0.1:1"})
	}
	startAs := func(id uint64, args string) string {
		c.stored.MemberID = id
		return c.start(args).TokenAuthFile
	}
	startAs(3, "")
	startAs(1, "--token-auth-file=/one")
	startAs(2, "--token-auth-file=/two")
	got := []string{startAs(1, ""), startAs(2, ""), startAs(3, ""), startAs(4, "")}
	if want := []string{"/one", "/two", "", "/two"}; !slices.Equal(got, want) {
		t.Errorf("the members have %q, want %q", got, want)
	}
}

func TestRangeFlagsCompleteEachOther(t *testing.T) {
	for flags, want := range map[string]string{
		"":                                        "false {10.96.0.0/11 10.112.0.0/16 10.112.0.1 10.96.0.0/16}",
		"--cluster-subnet=10.96.0.0/11":           "true {10.96.0.0/11 10.112.0.0/16 10.112.0.1 10.96.0.0/16}",
		"--cluster-subnet=10.96.0.0/16":           "true {10.96.0.0/16 10.96.128.0/17 10.96.128.1 10.96.0.0/17}",
		"--cluster-subnet=192.168.8.0/23":         "true {192.168.8.0/23 192.168.9.0/24 192.168.9.1 192.168.8.0/24}",
		"--cluster-cidr=10.244.0.0/16":            "true {10.244.0.0/16 10.244.0.0/16 10.244.0.1 10.96.0.0/16}",
		"--service-cluster-ip-range=10.43.0.0/16": "false {10.96.0.0/11 10.112.0.0/16 10.112.0.1 10.43.0.0/16}",
	} {
		s := newPaperCluster(t).start(flags)
		if got := fmt.Sprint(s.Explicit.Network(), s.Ranges()); got != want {
			t.Errorf("%q: got %s, want %s", flags, got, want)
		}
	}
}

func TestARestartFindsItsAddress(t *testing.T) {
	for flags, want := range map[string]string{
		"":                       "192.0.2.1 192.0.2.1:7443 false",
		"--bind-address=0.0.0.0": "192.0.2.1 0.0.0.0:7443 false",
		"--bind-address=0.0.0.0 --advertise-address=192.0.2.2":    "192.0.2.2 0.0.0.0:7443 true",
		"--bind-address=192.0.2.3 --secure-port=6443":             "192.0.2.3 192.0.2.3:6443 true",
		"--secure-port=6443":                                      "192.0.2.1 192.0.2.1:6443 true",
		"--control-plane-endpoint=api.test":                       "192.0.2.1 192.0.2.1:7443 false",
		"--bind-address=127.0.0.1":                                "10.112.0.1 127.0.0.1:6443 true",
		"--advertise-address=127.0.0.1 --container-runtime=none ": "10.112.0.1 127.0.0.1:6443 true",
	} {
		c := newPaperCluster(t)
		c.stored.MemberID = 1
		c.stored.Runtime = settings.RuntimeRecord{Name: settings.None, Real: settings.RealRecord{
			Members: []settings.MemberAddress{{ID: 1, Address: netip.MustParseAddrPort("192.0.2.1:7443")}},
		}}
		s := c.start(flags)
		strands := len(s.AbandonedEndpoints(s.SecurePort)) > 0
		if got := fmt.Sprintf("%s %s:%d %v", s.AdvertiseAddress, s.BindAddress, s.SecurePort, strands); got != want {
			t.Errorf("%s: got %s, want %s", flags, got, want)
		}
	}
}

func TestAControlPlaneEndpointHidesNoStrandedWorker(t *testing.T) {
	for _, test := range []struct{ endpoint, flags, want string }{
		{"api.test", "", "[]"},
		{"api.test", "--advertise-address=192.0.2.2", "[192.0.2.1:6443]"},
		{"api.test", "--secure-port=7000", "[192.0.2.1:6443 api.test:6443]"},
		{"api.test", "--control-plane-endpoint=other.test", "[api.test:6443]"},
		{"192.0.2.1:6443", "--advertise-address=192.0.2.2", "[192.0.2.1:6443]"},
		{"192.0.2.1:6443", "--control-plane-endpoint=api.test", "[]"},
	} {
		c := newPaperCluster(t)
		c.stored.MemberID = 1
		c.stored.Runtime = settings.RuntimeRecord{Name: settings.None, Real: settings.RealRecord{
			Endpoint: test.endpoint,
			Members:  []settings.MemberAddress{{ID: 1, Address: netip.MustParseAddrPort("192.0.2.1:6443")}},
		}}
		s := c.start(test.flags)
		if got := fmt.Sprint(s.AbandonedEndpoints(s.SecurePort)); got != test.want {
			t.Errorf("%s, then %s: got %s, want %s", test.endpoint, test.flags, got, test.want)
		}
	}
}

func TestRealNodesKeepListeningEverywhere(t *testing.T) {
	c := newPaperCluster(t)
	for _, step := range []struct{ flags, want string }{
		{"--container-runtime=none --advertise-address=192.0.2.1 --bind-address=0.0.0.0", "0.0.0.0"},
		{"", "0.0.0.0"},
		{"--bind-address=127.0.0.1", "127.0.0.1"},
		{"--advertise-address=127.0.0.1", "127.0.0.1"},
		{"", "0.0.0.0"},
		{"--advertise-address=192.0.2.2", "192.0.2.2"},
		{"--bind-address=192.0.2.3", "192.0.2.3"},
	} {
		if got := c.start(step.flags).BindAddress; got != step.want {
			t.Errorf("%q: listens on %s, want %s", step.flags, got, step.want)
		}
	}
	if got := recalledArgs(c.start("")); got != "" {
		t.Errorf("recalled %s, although the record of real nodes has the address", got)
	}
}
