package wire

import (
	"fmt"
	"mime"
	"net/http"
	"slices"
	"strings"
	"time"
)

// Exchange is a request and its answer. Who is told of it reads it while it passes: what has not come yet is zero.
type Exchange struct {
	Method, URI string
	Began       time.Time
	Sent        Message
	Status      int // 0 until the head of the answer came, and when none did
	Answer      Message
	Headed      time.Time // when the head came
	Ended       time.Time // when all of it had
	Err         error     // why no answer came

	User   string // of the kubeconfig, if the proxy has taken its token out of the request
	Unread bool   // a witness sets it in Began if no witness needs the response's body, which is then only counted
}

// Message is one half of an exchange.
type Message struct {
	Header http.Header
	Size   int64  // of the body as it passed
	Body   []byte // unpacked; nil when it was too long to be read along
	Long   bool   // there was more than Body has
}

// Decode returns the body as JSON has it, or nil.
func (m Message) Decode() any { return Decode(mediaType(m.Header), m.Body) }

// Event is what came through an answer that stays open.
type Event struct {
	Type   string    `json:"type"`   // ADDED, MODIFIED, ...
	Object any       `json:"object"` // as JSON has it
	Size   int64     `json:"-"`
	At     time.Time `json:"-"`
}

// Frame is what passed through an upgraded connection.
type Frame struct {
	ToServer bool
	Channel  string // stdin, stdout, ...
	Data     []byte
	At       time.Time
}

// Witness is told what passes. Each call comes before the client has all of what it tells; those of one exchange come in order.
type Witness interface {
	Began(*Exchange)
	Headed(*Exchange) // the head of the answer has come
	Event(*Exchange, Event)
	Frame(*Exchange, Frame)
	Ended(*Exchange)
}

// Path is the URI without its query.
func (e *Exchange) Path() string {
	path, _, _ := strings.Cut(e.URI, "?")
	return path
}

// discovery says whether a request asks what a server has.
func (e *Exchange) discovery() bool {
	names := strings.Split(strings.Trim(e.Path(), "/"), "/")
	return names[0] == "api" && len(names) <= 2 || names[0] == "apis" && len(names) <= 3
}

// Schemas reports whether a request asks for an OpenAPI document.
func (e *Exchange) Schemas() bool { return strings.HasPrefix(e.Path(), "/openapi/") }

// General says whether the answer is about what a server can do, not about what it holds.
func (e *Exchange) General() bool { return e.discovery() || e.Schemas() }

// secret says whether a request is about Secrets.
func (e *Exchange) secret() bool { return slices.Contains(strings.Split(e.Path(), "/"), "secrets") }

// Stays reports whether the response is a stream that stays open until either side closes it.
func (e *Exchange) Stays() bool {
	_, query, _ := strings.Cut(e.URI, "?")
	for term := range strings.SplitSeq(query, "&") {
		switch strings.ToLower(term) { // Python sends True
		case "watch=true", "watch=1", "follow=true":
			return e.Status == http.StatusOK
		}
	}
	return e.Status == http.StatusSwitchingProtocols || strings.Contains(e.Path(), "/watch/") && e.Status == http.StatusOK
}

// HasChannels reports whether the response opens a stream whose frames can be read.
func (e *Exchange) HasChannels() bool { return hasChannels(e.Answer.Header) }

// watches says whether the answer is a stream of events.
func (e *Exchange) watches() bool {
	return e.Stays() && e.Status == http.StatusOK && !strings.HasSuffix(e.Path(), "/log")
}

// Line folds an exchange into one line, as the transcripts of golden have it.
func (e *Exchange) Line() string {
	line := "> " + e.Method + " " + e.URI
	if sent := e.Sent.Header.Get("Content-Type"); sent != "" {
		line += " sends " + short(sent) + ","
	}
	if accept := e.Sent.Header.Get("Accept"); accept != "" {
		line += " accepts " + short(accept)
	}
	if upgrade := e.Sent.Header.Get("Upgrade"); upgrade != "" {
		line += " upgrades to " + upgrade
	}
	answer := "no answer"
	if e.Status != 0 {
		answer = strings.TrimSpace(fmt.Sprintf("%d %s", e.Status, short(e.Answer.Header.Get("Content-Type"))))
	}
	return strings.TrimRight(line, ",") + " -> " + answer
}

// short leaves out of media types what is the same in all, and what changes no answer.
func short(media string) string {
	return strings.NewReplacer("application/", "", ";g=meta.k8s.io", "", ";g=apidiscovery.k8s.io", "", "; ", ";", ", ", ",").Replace(media)
}

// mediaType is the type alone.
func mediaType(h http.Header) string {
	t, _, err := mime.ParseMediaType(h.Get("Content-Type"))
	if err != nil {
		return ""
	}
	return t
}
