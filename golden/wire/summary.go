package wire

import (
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/inspect/ripple"
)

// fact is what the last lines need to know of an exchange.
type fact struct {
	*Exchange
	kind   string // of the answer
	sent   string // resourceVersion of what was sent
	events int
	before int64 // the database's revision when it began
}

// resource is what a path is about: pods; "" for what is no resource.
func (f *fact) resource() string {
	if f.General() {
		return ""
	}
	names := strings.Split(strings.Trim(f.Path(), "/"), "/")
	if names = names[min(map[string]int{"api": 2, "apis": 3}[names[0]], len(names)):]; len(names) > 2 && names[0] == "namespaces" {
		names = names[2:]
	}
	if len(names) == 0 {
		return ""
	}
	return names[0]
}

// Summary prints the last lines: they count the requests and account for each. Every sentence belongs to something that passed.
func (s *Screen) Summary() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.leave(s.Shared)
	width := s.style().width
	for i, sentence := range s.sentences() {
		if sentence != "" {
			text := screen.Wrap(screen.Plain(sentence), "", width)
			if i == 0 && s.Screen.Color {
				text = "\x1b[1m" + text + "\x1b[0m"
			}
			fmt.Fprintln(s.Out, text)
		}
	}
}

// sentences gives the count, what the requests were for, and where to look further.
func (s *Screen) sentences() []string {
	name := filepath.Base(s.Command[0])
	if len(s.facts) == 0 {
		return []string{fmt.Sprintf("%s sent no requests.", name)}
	}
	var last time.Time
	for _, f := range s.facts {
		if command := f.Sent.Header.Get("Kubectl-Command"); command != "" {
			name = screen.Plain(command)
		}
		for _, t := range []time.Time{f.Headed, f.Ended} {
			if t.After(last) {
				last = t
			}
		}
	}
	took := ""
	if !last.IsZero() {
		took = " in " + tookOf(last.Sub(s.began))
	}
	count := fmt.Sprintf("%s sent %s%s.", name, screen.Count(s.count, "request"), took)
	var parts []string
	for _, sentence := range append(s.before(name), s.about(name)...) {
		if !slices.Contains(parts, sentence) {
			parts = append(parts, sentence)
		}
	}
	more := strings.Join(parts, " ")
	if s.Ripple && s.wrote() {
		return []string{count, more, "To see the writes that followed: kuberow ripple"}
	}
	return []string{count, more}
}

// before tells of what a client asks before it comes to the point.
func (s *Screen) before(name string) (sentences []string) {
	asked, schemas, good, mapped := 0, 0, 0, false
	for _, f := range s.facts {
		switch {
		case f.discovery():
			asked++
		case f.Schemas():
			schemas++
			if f.Status == http.StatusNotModified {
				good++
			}
		case f.resource() != "":
			mapped = true
		}
	}
	switch {
	case asked > 0:
		sentences = append(sentences, capital(ripple.Spell(asked))+" discovered the server's API resources.")
	case mapped && (name == "kubectl get" || name == "kubectl describe" || name == "kubectl delete"):
		sentences = append(sentences, "kubectl used its discovery cache.")
	}
	switch {
	case good > 0 && good == schemas:
		sentences = append(sentences, "The client's cached OpenAPI schemas were still valid (304).")
	case schemas > 0:
		sentences = append(sentences, capital(ripple.Spell(schemas))+" fetched the server's OpenAPI schemas.")
	}
	return sentences
}

// protobuf explains the bytes that were shown.
const protobuf = "A protobuf body is a four-byte prefix and an Unknown envelope whose raw field holds the object. A field is encoded as its number × 8 + 2, its length, and its bytes: 0a is field 1, 12 is field 2."

// about tells of what the client came for.
func (s *Screen) about(name string) (sentences []string) {
	if s.Bytes != "" && slices.ContainsFunc(s.facts, func(f *fact) bool {
		return mediaType(f.Answer.Header) == protobufType || mediaType(f.Sent.Header) == protobufType
	}) {
		sentences = append(sentences, protobuf)
	}
	for i, f := range s.facts {
		kind, media := f.kind, f.Sent.Header.Get("Content-Type")
		switch {
		case f.Status == http.StatusConflict && f.sent != "":
			sentences = append(sentences, fmt.Sprintf("The server rejected a write as a conflict: the client sent resourceVersion %s, but the object has a newer one.", f.sent))
		case f.Status >= http.StatusBadRequest || f.Status == 0:
		case f.watches():
			sentences = append(sentences, fmt.Sprintf("A watch received %s.", screen.Count(f.events, "event")))
		case f.Status == http.StatusSwitchingProtocols:
			sentences = append(sentences, fmt.Sprintf("One was upgraded to a stream: %s sent, %s received.", orNone(bytesOf(f.Sent.Size)), orNone(bytesOf(f.Answer.Size))))
		case kind == "Table" && i > 0 && s.facts[i-1].discovery():
			program, _, _ := strings.Cut(name, " ")
			sentences = append(sentences, fmt.Sprintf("One requested %s: the server built the table, and %s printed it.", f.resource(), program))
		case strings.Contains(media, "apply-patch"):
			sentences = append(sentences, "Server-side apply: the client sent the full manifest, and the server computed the changes.")
		case strings.Contains(media, "strategic-merge-patch") && i > 0 && s.facts[i-1].URI == f.Path():
			sentences = append(sentences, fmt.Sprintf("The client read the %s, computed the changes and sent them as a patch.", kind))
		}
	}
	return sentences
}

func orNone(size string) string {
	if size == "" {
		return "nothing"
	}
	return size
}

// wrote says whether something was changed.
func (s *Screen) wrote() bool {
	for _, f := range s.facts {
		if f.Method != http.MethodGet && f.Method != http.MethodHead && f.Status >= 200 && f.Status < 300 && !strings.Contains(f.URI, "dryRun=") {
			return true
		}
	}
	return false
}

func capital(word string) string { return strings.ToUpper(word[:1]) + word[1:] }
