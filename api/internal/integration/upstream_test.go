package integration

// The tests that use this file compare kuberow with upstream's recorded behavior. test/README.md explains how to
// record it again.

import (
	"bufio"
	"context"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log/slog"
	stdmaps "maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	auditv1 "k8s.io/apiserver/pkg/apis/audit/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/yaml"

	"kuberow/api"
	"kuberow/api/auth"
	"kuberow/api/crd"
)

var upstreamAuditLog = flag.String("record", "",
	"record the kube-apiserver in KUBECONFIG, which writes its audit log to this file")

func recordsUpstream() bool { return *upstreamAuditLog != "" }

// A comparedServer is kuberow or, while recording, upstream.
type comparedServer struct {
	*cluster
	auditLog *bufio.Reader
	partial  []byte // the start of a line that the server is still writing
	recorded map[string][]string
}

func startCompared(t *testing.T, recording string) *comparedServer {
	logFile := filepath.Join(t.TempDir(), "audit.log")
	audit, err := api.OpenAudit(logFile, "testdata/audit-policy.yaml", slog.New(slog.DiscardHandler))
	check(t, err)
	t.Cleanup(audit.Close)
	s := &comparedServer{recorded: map[string][]string{}}
	optional := []string{"AlwaysPullImages", "ExtendedResourceToleration", "NamespaceAutoProvision"}
	s.cluster = startWithPlugins(t, optional, func(c *api.Config) {
		c.Audit = audit
		c.Impersonate = auth.NewImpersonator().Impersonate
		check(t, crd.Follow(t.Context(), crd.Options{Store: c.Store, Registry: c.Registry, Logger: c.Logger}))
	})
	if recordsUpstream() {
		s.URL = proxyToUpstream(t)
		logFile = *upstreamAuditLog
		t.Cleanup(func() { s.save(t, recording) })
	} else {
		s.load(t, recording)
	}
	file, err := os.Open(logFile)
	check(t, err)
	t.Cleanup(func() { check(t, file.Close()) })
	s.auditLog = bufio.NewReader(file)
	return s
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func proxyToUpstream(t *testing.T) string {
	config, err := clientcmd.BuildConfigFromFlags("", os.Getenv("KUBECONFIG"))
	check(t, err)
	target, err := url.Parse(config.Host)
	check(t, err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.Transport, err = rest.TransportFor(config)
	check(t, err)
	server := httptest.NewServer(proxy)
	t.Cleanup(server.Close)
	return server.URL
}

// A recording has the name of each test, followed by its lines, which are indented by a tab.
func (s *comparedServer) load(t *testing.T, recording string) {
	text, err := os.ReadFile(recording)
	check(t, err)
	name := ""
	for line := range strings.Lines(string(text)) {
		line, indented := strings.CutPrefix(strings.TrimRight(line, "\r\n"), "\t")
		if indented {
			s.recorded[name] = append(s.recorded[name], line)
		} else {
			name = line
		}
	}
}

func (s *comparedServer) save(t *testing.T, recording string) {
	var text strings.Builder
	for _, name := range slices.Sorted(stdmaps.Keys(s.recorded)) {
		fmt.Fprintf(&text, "%s\n\t%s\n", name, strings.Join(s.recorded[name], "\n\t"))
	}
	check(t, os.WriteFile(recording, []byte(text.String()), 0o600))
}

var chosenByServer = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|kube-api-access-\w{5}`)

// compare fails a subtest unless it observed the same lines on upstream.
func (s *comparedServer) compare(t *testing.T, got []string) {
	t.Helper()
	_, name, _ := strings.Cut(t.Name(), "/")
	for i, line := range got {
		got[i] = chosenByServer.ReplaceAllString(line, "<varies>")
	}
	if recordsUpstream() {
		s.recorded[name] = got
	} else if want := s.recorded[name]; !slices.Equal(got, want) {
		t.Errorf("kuberow:\n\t%s\nupstream:\n\t%s", strings.Join(got, "\n\t"), strings.Join(want, "\n\t"))
	}
}

// awaitUpstream waits for upstream's informers. kuberow's admission must see each write immediately.
func awaitUpstream(t *testing.T, done func() bool) {
	t.Helper()
	if recordsUpstream() {
		poll(t, done)
	}
}

func poll(t *testing.T, done func() bool) {
	t.Helper()
	condition := func(context.Context) (bool, error) { return done(), nil }
	check(t, wait.PollUntilContextTimeout(t.Context(), time.Millisecond, 2*time.Minute, true, condition))
}

type response struct {
	*http.Response
	body []byte
}

var mediaTypes = map[string]string{
	"POST": "application/json", "PUT": "application/json", "DELETE": "application/json",
	"PATCH": "application/strategic-merge-patch+json", "MERGE": "application/merge-patch+json",
	"JSONPATCH": "application/json-patch+json", "APPLY": "application/apply-patch+yaml",
}

// send takes a request of the form "METHOD PATH YAML", where METHOD is a key of mediaTypes.
func (s *comparedServer) send(t *testing.T, request string, header http.Header) response {
	t.Helper()
	method, arguments, _ := strings.Cut(request, " ")
	path, text, _ := strings.Cut(arguments, " ")
	var body []byte
	if text != "" {
		var err error
		body, err = yaml.YAMLToJSONStrict([]byte(text))
		check(t, err)
	}
	mediaType := mediaTypes[method]
	if strings.Contains(mediaType, "patch") {
		method = "PATCH"
	}
	req, err := http.NewRequestWithContext(t.Context(), method, s.URL+path, strings.NewReader(string(body)))
	check(t, err)
	stdmaps.Copy(req.Header, header)
	req.Header.Set("Content-Type", mediaType)
	resp, err := http.DefaultClient.Do(req)
	check(t, err)
	defer resp.Body.Close()
	body, err = io.ReadAll(resp.Body)
	check(t, err)
	return response{resp, body}
}

// prepare sends a request that must succeed.
func (s *comparedServer) prepare(t *testing.T, request string) response {
	t.Helper()
	r := s.send(t, request, nil)
	if r.StatusCode >= http.StatusMultipleChoices {
		t.Fatalf("%s: %s", request, r.body)
	}
	return r
}

// auditEventOf skips ahead in the log, which the server writes after it has responded.
func (s *comparedServer) auditEventOf(t *testing.T, r response) (event *auditv1.Event) {
	t.Helper()
	poll(t, func() bool {
		for {
			more, err := s.auditLog.ReadBytes('\n')
			s.partial = append(s.partial, more...)
			if err != nil {
				return false
			}
			event = &auditv1.Event{}
			check(t, json.Unmarshal(s.partial, event))
			s.partial = nil
			if string(event.AuditID) == r.Header.Get("Audit-Id") {
				return true
			}
		}
	})
	return event
}

// admissionAnnotations omits those of the authorizer, which differs, and of slow requests.
func admissionAnnotations(event *auditv1.Event) (lines []string) {
	for _, key := range slices.Sorted(stdmaps.Keys(event.Annotations)) {
		if !strings.HasPrefix(key, "authorization.k8s.io/") && !strings.HasPrefix(key, "apiserver.latency.k8s.io/") {
			lines = append(lines, "audit annotation "+key+": "+event.Annotations[key])
		}
	}
	return lines
}

func toJSON(t *testing.T, value any) string {
	t.Helper()
	text, err := json.Marshal(value)
	check(t, err)
	return string(text)
}
