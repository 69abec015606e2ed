package server_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path/filepath"
	"strings"
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
)

const bread = "/apis/bread.example.com/v1/namespaces/default/loaves"

// Another API server is asked as if it were this one: by who asks here, for as long as he waits.
func TestRequestsGoToOtherServers(t *testing.T) {
	t.Parallel()
	b, o := openBakery(t), heat(t)
	o.join(b)
	code, text := o.do("GET", bread+"?limit=5", "", "X-Remote-User", "eve", "X-Remote-Group", "thieves", "X-Remote-Extra-Scopes", "all",
		"Impersonate-User", "jane", "Impersonate-Group", "system:masters")
	if code != 200 || !strings.Contains(text, "LoafList") {
		t.Fatal(code, text)
	}
	got := <-b.asked
	for name, want := range map[string]string{
		"X-Remote-User": "jane", "X-Remote-Group": "system:masters system:authenticated", "X-Remote-Extra-Scopes": "", "Impersonate-User": "", "Impersonate-Group": "", "Authorization": "",
	} {
		if have := strings.Join(got.Header.Values(name), " "); have != want {
			t.Errorf("%s: %q, want %q", name, have, want)
		}
	}
	if got.URL.RawQuery != "limit=5" {
		t.Errorf("query %q", got.URL.RawQuery)
	}
	if code, text := o.do("GET", bread, "", "Impersonate-User", "jane"); code != 403 || len(b.asked) != 0 {
		t.Errorf("who may not ask is let through: %d %s", code, text)
	}
	big := strings.Repeat("flour ", 1<<20)
	if code, text := o.do("POST", bread, big); code != 200 || text != big {
		t.Errorf("%d, %d of %d bytes came back", code, len(text), len(big))
	}

	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	req, _ := http.NewRequestWithContext(ctx, "GET", o.config.Host+bread+"?watch=1", nil)
	resp, err := o.http.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if event, err := bufio.NewReader(resp.Body).ReadString('\n'); err != nil || event != `{"type":"ADDED"}`+"\n" {
		t.Errorf("%q %v", event, err)
	}
	leave()
	<-b.gone
}

func TestStreamsGoToOtherServers(t *testing.T) {
	t.Parallel()
	b, o := openBakery(t), heat(t)
	o.join(b)
	config, err := rest.TLSConfigFor(o.config)
	if err != nil {
		t.Fatal(err)
	}
	config.NextProtos = []string{"http/1.1"}
	conn, err := tls.Dial("tcp", strings.TrimPrefix(o.config.Host, "https://"), config)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	fmt.Fprintf(conn, "GET %s HTTP/1.1\r\nHost: x\r\nX-Remote-User: eve\r\nConnection: Upgrade\r\nUpgrade: talk\r\n\r\n", bread)
	answer := bufio.NewReader(conn)
	status, err := answer.ReadString('\n')
	if err != nil || !strings.HasPrefix(status, "HTTP/1.1 101 ") {
		t.Fatalf("%q %v", status, err)
	}
	fmt.Fprint(conn, "hello")
	if text, err := io.ReadAll(answer); err != nil || !bytes.HasSuffix(text, []byte("\r\n\r\nadmin? hello")) {
		t.Errorf("%q %v", text, err)
	}
}

// Clients find what another server serves where they find everything, in the place that its priority gives it.
func TestOtherServersAreDiscovered(t *testing.T) {
	t.Parallel()
	b, o := openBakery(t), heat(t)
	discover := func() (names string, resources []*metav1.APIResourceList) {
		groups, resources, err := o.client.Discovery().ServerGroupsAndResources()
		if err != nil {
			t.Fatal(err)
		}
		for _, g := range groups {
			names += g.Name + " "
		}
		return names, resources
	}
	alone, _ := discover()
	o.join(b)
	names, resources := discover()
	if want := strings.Replace(alone, " batch ", " bread.example.com batch ", 1); names != want || names == alone {
		t.Errorf("groups %s\nwant %s", names, want)
	}
	var found string
	for _, list := range resources {
		if list.GroupVersion == "bread.example.com/v1" {
			found = fmt.Sprint(list.APIResources[0].Name, list.APIResources[0].ShortNames)
		}
	}
	if found != "loaves[lf]" {
		t.Errorf("found %q", found)
	}
	_, v2 := o.do("GET", "/openapi/v2", "")
	for text, want := range map[string]bool{
		`"com.example.Loaf"`: true, `"/apis/bread.example.com/v1/loaves"`: true, `"/apis/other/v1/"`: false, `"io.k8s.api.core.v1.Pod"`: true,
	} {
		if strings.Contains(v2, text) != want {
			t.Errorf("version 2 has %s: %v", text, !want)
		}
	}
	if paths, err := o.client.Discovery().OpenAPIV3().Paths(); err != nil || paths["apis/bread.example.com/v1"] == nil {
		t.Errorf("version 3 does not list it: %v", err)
	} else if text, err := paths["apis/bread.example.com/v1"].Schema("application/json"); err != nil || !strings.Contains(string(text), "com.example.Loaf") {
		t.Errorf("%s %v", text, err)
	}
}

// While a server does not answer, nobody knows what a namespace holds there.
func TestNamespacesWaitForOtherServers(t *testing.T) {
	t.Parallel()
	b, o := openBakery(t), heat(t)
	o.join(b)
	for _, name := range []string{"shop", "other"} {
		o.do("POST", "/api/v1/namespaces", `{"metadata":{"name":"`+name+`"}}`)
	}
	o.do("DELETE", "/api/v1/namespaces/shop", "")
	if got, want := <-b.left, "/apis/bread.example.com/v1/namespaces/shop/loaves/rye by system:serviceaccount:kube-system:namespace-controller"; got != want {
		t.Errorf("deleted %s, want %s", got, want)
	}

	o.do("DELETE", "/api/v1/namespaces/default/services/bakery", "")
	if reason, message := o.available(); reason != "False ServiceNotFound" || message != `service/bakery in "default" is not present` {
		t.Error(reason, message)
	}
	if code, text := o.do("GET", bread, ""); code != 503 || text != "service unavailable\n" {
		t.Error(code, text)
	}
	if _, _, err := o.client.Discovery().ServerGroupsAndResources(); err == nil || !strings.Contains(err.Error(), "stale GroupVersion discovery: bread.example.com/v1") {
		t.Errorf("discovery says %v", err)
	}
	o.do("DELETE", "/api/v1/namespaces/other", "")
	ns, err := o.client.CoreV1().Namespaces().Get(t.Context(), "other", metav1.GetOptions{})
	if err != nil {
		t.Fatal(err)
	}
	const want = "Discovery failed for some groups, 1 failing: unable to retrieve the complete list of server APIs: bread.example.com/v1: stale GroupVersion discovery: bread.example.com/v1"
	if c := ns.Status.Conditions[0]; c.Type != corev1.NamespaceDeletionDiscoveryFailure || c.Status != corev1.ConditionTrue || c.Message != want {
		t.Errorf("%+v", c)
	}
	o.do("DELETE", "/apis/apiregistration.k8s.io/v1/apiservices/v1.bread.example.com", "")
	w, err := o.client.CoreV1().Namespaces().Watch(t.Context(), metav1.ListOptions{FieldSelector: "metadata.name=other", ResourceVersion: ns.ResourceVersion})
	if err != nil {
		t.Fatal(err)
	}
	defer w.Stop()
	for e := range w.ResultChan() {
		if e.Type == "DELETED" {
			return
		}
	}
	t.Error("the namespace stays")
}

// Who has a certificate of the front-proxy CA asks in the name of others, and nobody else does.
func TestFrontProxiesAreBelieved(t *testing.T) {
	t.Parallel()
	o := heat(t)
	whoami := func(client *http.Client) string {
		req, _ := http.NewRequestWithContext(t.Context(), "POST", o.config.Host+"/apis/authentication.k8s.io/v1/selfsubjectreviews", strings.NewReader(`{}`))
		req.Header = http.Header{"Content-Type": {"application/json"}, "X-Remote-User": {"jane"}, "X-Remote-Uid": {"7"}, "X-Remote-Group": {"bakers"}, "X-Remote-Extra-Shift": {"night"}}
		resp, err := client.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		var review authenticationv1.SelfSubjectReview
		if err := json.NewDecoder(resp.Body).Decode(&review); err != nil {
			t.Fatal(err)
		}
		u := review.Status.UserInfo
		return fmt.Sprint(u.Username, " ", u.UID, u.Groups, u.Extra["shift"])
	}
	if got := whoami(o.http); !strings.HasPrefix(got, "admin [system:masters") {
		t.Errorf("admin became %s", got)
	}
	config := rest.CopyConfig(o.config)
	config.TLSClientConfig.CertData, config.TLSClientConfig.KeyData = nil, nil
	config.TLSClientConfig.CertFile = filepath.Join(o.dir, "pki", "front-proxy-client.crt")
	config.TLSClientConfig.KeyFile = filepath.Join(o.dir, "pki", "front-proxy-client.key")
	proxy, err := rest.HTTPClientFor(config)
	if err != nil {
		t.Fatal(err)
	}
	if got, want := whoami(proxy), "jane 7[bakers system:authenticated] [night]"; got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
