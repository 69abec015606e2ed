package wire

import (
	"net/http"
	"slices"
	"strings"

	"kuberow/internal/base/lazyregexp"
)

// How often a client polls or retries depends on the speed of the machine, so only its last attempt counts.

// review matches the POST requests that ask a question and store nothing.
var review = lazyregexp.New(`/apis/(authentication|authorization)\.k8s\.io/.*reviews$`)

// isWrite reports whether the request can change something. Over WebSocket, exec and attach are GET requests.
func (s *spoken) isWrite() bool {
	switch s.method {
	case http.MethodGet, http.MethodHead, http.MethodOptions:
		return s.fields["upgrades to"] != ""
	}
	return !strings.HasSuffix(s.path(), "reviews") || !review().MatchString(s.path())
}

var watchQuery = lazyregexp.New(`[?&]watch=(1|[Tt]rue)(&|$)`)

func (s *spoken) isWatch() bool { return s.method == http.MethodGet && watchQuery().MatchString(s.uri) }

// requestText identifies a request by its method, URI, headers and body.
func (s *spoken) requestText() string {
	if s.isWatch() {
		return s.uri
	}
	lines := slices.Clone(s.entry.Text[:responseStart(s.entry.Text)])
	if len(lines) > 0 {
		lines[0], _, _ = strings.Cut(lines[0], " -> ")
	}
	return strings.Join(lines, "\n")
}

// markSuperseded marks each attempt that a later one replaces:
//   - a read that is repeated before the client's next write;
//   - a rejected write that the next write repeats;
//   - an update that conflicts and succeeds later.
func markSuperseded(requests []*spoken) {
	readLater := map[string]*spoken{}
	succeedsLater := map[string]bool{}
	nextWrite := ""
	for _, s := range slices.Backward(requests) {
		text := s.requestText()
		status := s.fields[statusKey]
		if !s.isWrite() {
			if later := readLater[text]; later != nil {
				s.superseded = true
				s.polled = true
				later.polled = true
			}
			readLater[text] = s
			continue
		}
		rejected := strings.HasPrefix(status, "4") || strings.HasPrefix(status, "5")
		conflict := status == "409" && s.method != http.MethodPost
		retried := rejected && text == nextWrite
		resolved := conflict && succeedsLater[s.method+s.uri]
		s.superseded = retried || resolved
		if s.superseded {
			continue
		}
		clear(readLater)
		nextWrite = text
		succeedsLater[s.method+s.uri] = !rejected
	}
}

// withoutDeletionWaits drops the reads with which kubectl delete waits. It sends one GET if the object
// is already gone, and otherwise also a list and a watch.
func withoutDeletionWaits(sent []*spoken) (kept []*spoken) {
	deleting := map[string]bool{}
	for _, s := range sent {
		session := s.fact.Sent.Header.Get("Kubectl-Session")
		if session != "" && s.method == http.MethodDelete {
			deleting[session] = true
		}
		if s.isWrite() || !deleting[session] {
			kept = append(kept, s)
		}
	}
	return kept
}

// rolloutProgress matches what kubectl rollout status prints for each intermediate state that it happens to see.
var rolloutProgress = lazyregexp.New(
	`^[Ww]aiting for (deployment|daemon set|statefulset|partitioned roll out|\d+ pods) .*\.\.\.$`)

// stableOutput removes from a command's output what would differ in the next run.
func stableOutput(lines []string, requests []*spoken) []string {
	if slices.ContainsFunc(requests, (*spoken).isVersion) {
		lines = maskBuildInfo(lines)
	}
	if slices.ContainsFunc(requests, func(s *spoken) bool { return s.polled }) {
		lines = slices.Compact(lines)
	}
	return slices.DeleteFunc(lines, rolloutProgress().MatchString)
}
