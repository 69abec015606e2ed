package peer

import (
	"bufio"
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"io"
	"log/slog"
	"math/big"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/raft/v3/raftpb"

	"kuberow/raftlog"
	"kuberow/sqlstore"
	"kuberow/sqlstore/storetest"
)

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newCA is a cluster's.
func newCA(t testing.TB) (*x509.Certificate, *ecdsa.PrivateKey) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	template := &x509.Certificate{SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "kubernetes"}, NotAfter: time.Now().Add(time.Hour), IsCA: true,
		BasicConstraintsValid: true, KeyUsage: x509.KeyUsageCertSign}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	must(t, err)
	ca, err := x509.ParseCertificate(der)
	must(t, err)
	return ca, key
}

// member is one process of a cluster.
type member struct {
	*Transport
	store *sqlstore.Store
	node  *raftlog.Node
	url   string
}

func listen(t testing.TB) (net.Listener, string) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	must(t, err)
	return l, "https://" + l.Addr().String()
}

func startMember(t testing.TB, id Identity, s *sqlstore.Store, l net.Listener, url string) *member {
	t.Helper()
	quiet := slog.New(slog.DiscardHandler)
	tr, err := New(id, func() (map[string][]byte, error) { return map[string][]byte{"ca.key": []byte("secret")}, nil }, quiet)
	must(t, err)
	n, err := raftlog.Start(t.Context(), s, raftlog.Options{Transport: tr, Logger: quiet, Tick: 30 * time.Millisecond, HouseInterval: 50 * time.Millisecond})
	must(t, err)
	tr.Serve(n)
	tr.Listen(l)
	t.Cleanup(func() {
		tr.Close()
		must(t, n.Stop())
	})
	return &member{tr, s, n, url}
}

func startMembers(t testing.TB, count int) (all []*member) {
	ca, key := newCA(t)
	var list []sqlstore.Member
	var ls []net.Listener
	for i := range count {
		l, url := listen(t)
		ls = append(ls, l)
		list = append(list, sqlstore.Member{ID: uint64(i + 1), Name: fmt.Sprint("m", i+1), PeerURL: url})
	}
	for i, m := range list {
		s := storetest.Open(t)
		must(t, raftlog.Found(t.Context(), s, m.ID, list))
		all = append(all, startMember(t, Identity{Cluster: 1, Member: m.ID, CA: ca, Key: key}, s, ls[i], m.PeerURL))
	}
	return all
}

func put(key string) *sqlstore.Command {
	return &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{{Type: sqlstore.OpPut, Key: key, Value: []byte("x")}}}}
}

// write proposes until it is done: a leader may just be elected.
func write(t testing.TB, m *member, key string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	for {
		_, err := m.node.Propose(ctx, put(key))
		if err == nil {
			return
		}
		if ctx.Err() != nil {
			t.Fatal(err)
		}
	}
}

func TestMembersAgreeOverTheNetwork(t *testing.T) {
	all := startMembers(t, 3)
	for i, m := range all {
		write(t, m, fmt.Sprint("k", i))
	}
	for _, m := range all {
		must(t, m.node.ReadIndex(t.Context()))
		if n, err := m.store.Count(t.Context(), "k", "l"); n != 3 || err != nil {
			t.Errorf("member %d has %d keys (%v)", m.id.Member, n, err)
		}
	}
}

// A new member comes with a token, which works once, and ends with a vote.
func TestAMemberJoinsWithAToken(t *testing.T) {
	first := startMembers(t, 1)[0]
	write(t, first, "before")
	l, url := listen(t)
	id, err := first.node.AddMember(t.Context(), "new", url)
	must(t, err)
	token, err := first.Invite(t.Context(), id, first.url)
	must(t, err)

	wrong := strings.Replace(token, ":", ":0", 2)
	if _, err := Join(t.Context(), wrong); err == nil {
		t.Error("a CA with another digest was trusted")
	}
	w, err := Join(t.Context(), token)
	must(t, err)
	if w.Member != id || w.Cluster != 1 || string(w.Keys["ca.key"]) != "secret" {
		t.Errorf("welcome %+v", w)
	}
	s := storetest.OpenWith(t, sqlstore.Options{ClusterID: 7})
	must(t, raftlog.Join(t.Context(), s, w.Member, w.Snapshot))
	must(t, w.Close())
	second := startMember(t, Identity{Cluster: w.Cluster, Member: w.Member, CA: first.id.CA, Key: first.id.Key}, s, l, url)
	write(t, second, "after")
	for len(first.node.Status().Voters) != 2 { // the leader's housekeeping
		write(t, first, "more")
	}
	if _, err := Join(t.Context(), token); err == nil || !strings.Contains(err.Error(), "already used") {
		t.Errorf("a token worked twice: %v", err)
	}
}

// Who is no member gets nowhere, also with a certificate of the cluster's CA; a member cannot speak for another one.
func TestStrangersGetNowhere(t *testing.T) {
	all := startMembers(t, 3)
	write(t, all[0], "k")
	ca, key := newCA(t)
	user := func(id Identity) *tls.Config { // as a signing request gets it, whatever names it asks for
		userKey, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
		must(t, err)
		der, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{SerialNumber: big.NewInt(2), NotAfter: time.Now().Add(time.Hour),
			Subject: pkix.Name{CommonName: "system:member:1", Organization: []string{"system:members"}}, DNSNames: []string{serverName}}, id.CA, userKey.Public(), id.Key)
		must(t, err)
		return &tls.Config{InsecureSkipVerify: true, Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: userKey}}}
	}
	member := func(id Identity) *tls.Config {
		_, c, err := id.TLS()
		must(t, err)
		c.InsecureSkipVerify, c.VerifyConnection = true, nil
		return c
	}
	one := all[0].id
	var message bytes.Buffer
	out := bufio.NewWriter(&message)
	must(t, writeFrame(out, &pb.Message{Type: pb.MsgTimeoutNow.Enum(), From: new(uint64(3)), To: new(uint64(2)), Term: new(uint64(99))}))
	must(t, out.Flush())
	for what, c := range map[string]struct {
		config *tls.Config
		body   string
		status int // 0: TLS refuses it
	}{
		"no certificate":                 {&tls.Config{InsecureSkipVerify: true}, message.String(), 403},
		"a user's certificate":           {user(one), message.String(), 403},
		"a member of another CA":         {member(Identity{Cluster: 1, Member: 3, CA: ca, Key: key}), message.String(), 0},
		"a member of another cluster":    {member(Identity{Cluster: 2, Member: 3, CA: one.CA, Key: one.Key}), message.String(), 403},
		"a member in the name of others": {member(one), message.String(), 200},
		"garbage":                        {member(one), "GET / HTTP/1.1", 200},
		"a frame of four gigabytes":      {member(one), "\xc6\xff\xff\xff\xff", 200},
		"a frame that is no message":     {member(one), "\xc4\x02\xff\xff", 200},
	} {
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: c.config, DisableKeepAlives: true}}
		resp, err := client.Post(all[1].url+"/raft/messages", "", strings.NewReader(c.body))
		status := 0
		if err == nil {
			status = resp.StatusCode
			_, _ = io.Copy(io.Discard, resp.Body) // a member's stream is answered from the beginning, and ends here
			resp.Body.Close()
		}
		if status != c.status {
			t.Errorf("%s: status %d (%v), want %d", what, status, err, c.status)
		}
	}
	if term := all[1].node.Status().Term; term >= 99 {
		t.Errorf("term %d: a message was believed", term)
	}
	write(t, all[1], "k") // and all goes on
}

// A member tells the others how its log ends, whoever writes what, and tells nobody what the entries say.
func TestAMemberTellsTheEndOfItsLog(t *testing.T) {
	all := startMembers(t, 3)
	long := strings.Repeat("k", 10_000)
	for range 250 {
		write(t, all[0], long)
	}
	must(t, all[1].node.ReadIndex(t.Context()))
	e, err := all[0].Excerpt(t.Context(), 2)
	must(t, err)
	last := e.Entries[len(e.Entries)-1]
	if e.Member != 2 || e.Leader == 0 || len(e.Entries) != 200 || e.Applied > e.Commit || e.Commit > last.Index || last.Op != "put" || last.Key != long[:200] {
		t.Errorf("member 2 tells of %d entries: %+v", len(e.Entries), last)
	}
	client := &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{InsecureSkipVerify: true}}}
	defer client.CloseIdleConnections()
	resp, err := client.Get(all[1].url + "/raft/log")
	must(t, err)
	if resp.Body.Close(); resp.StatusCode != http.StatusForbidden {
		t.Errorf("a stranger gets %s", resp.Status)
	}
}

// Raft says nothing more to a member that was removed. One that has missed it hears it from the others, however long it was away.
func TestARemovedMemberIsTold(t *testing.T) {
	all := startMembers(t, 3)
	write(t, all[0], "before")
	cut := func(lost, others Lab) {
		all[2].SetLab(lost)
		all[0].SetLab(others)
		all[1].SetLab(others)
	}
	cut(Lab{Apart: map[uint64]bool{1: true, 2: true}}, Lab{Apart: map[uint64]bool{3: true}})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	err := all[0].node.RemoveMember(ctx, 3)
	for err != nil && sqlstore.CodeOf(err) != sqlstore.CodeNotFound && ctx.Err() == nil { // the leader may have been cut off
		err = all[0].node.RemoveMember(ctx, 3)
	}
	write(t, all[1], "after")
	if all[2].Removed() {
		t.Error("a member that is cut off was told that it is removed")
	}
	cut(Lab{}, Lab{})
	for look := time.NewTicker(10 * time.Millisecond); !all[2].Removed(); <-look.C {
		if ctx.Err() != nil {
			t.Fatal("a member that was removed does not hear it")
		}
	}
	if all[0].Removed() || all[1].Removed() {
		t.Error("one that stays was told that it is removed")
	}
}
