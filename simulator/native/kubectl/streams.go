package kubectl

import (
	"bytes"
	"flag"
	"io"
	"regexp"
	"strings"
	"sync"
	"time"

	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/klog/v2"
)

type writerFunc func([]byte) (int, error)

func (f writerFunc) Write(b []byte) (int, error) { return f(b) }

func (k *invocation) connectStreams() {
	k.output = &lineWriter{next: k.Stdout}
	k.input.Reader = k.Stdin
	k.streams = genericiooptions.IOStreams{
		In: &k.input, Out: writerFunc(k.writeOutput), ErrOut: writerFunc(k.writeError),
	}
	var settings flag.FlagSet
	klog.InitFlags(&settings)
	_ = settings.Parse([]string{"-logtostderr=false", "-one_output", "-stderrthreshold=FATAL"}) // constant and valid
	klog.SetOutput(k.streams.ErrOut)
}

func (k *invocation) writeOutput(b []byte) (int, error) {
	if k.command == "run" || k.command == "debug" { // they print the log of a container that has already exited
		k.reportAbandoned(b)
	}
	if k.command == "config view" || k.command == "cluster-info" {
		_, err := k.output.Write(k.names.translate(b))
		return len(b), err
	}
	return k.output.Write(b)
}

// abandoned matches the simulator's message about a command in a container.
var abandoned = regexp.MustCompile(`(?m)^kuberow: (.*) is not simulated\r?$`)

func (k *invocation) reportAbandoned(b []byte) {
	if match := abandoned.FindSubmatch(b); match != nil {
		k.Missing(string(match[1]) + " in a pod")
	}
}

func (k *invocation) writeError(b []byte) (int, error) {
	if k.remoteTTY && bytes.HasPrefix(b, []byte("Unable to use a TTY - input is not")) { // see requestTTY
		return len(b), nil
	}
	k.reportAbandoned(b)
	_ = k.output.flush() // finish reports the error
	_, err := k.Stderr.Write(k.names.translate(b))
	return len(b), err
}

// translator replaces the host's paths and addresses in messages with the node's.
type translator struct{ names sync.Map }

func (t *translator) add(onHost, onNode string) { t.names.Store(onHost, onNode) }

func (t *translator) translate(message []byte) []byte {
	text := string(message)
	for onHost, onNode := range t.names.Range {
		text = strings.ReplaceAll(text, onHost.(string), onNode.(string))
	}
	return []byte(text)
}

// lineWriter saves a call for each cell of a table. It holds an unfinished line only briefly, as it may be a prompt.
type lineWriter struct {
	next io.Writer

	mu      sync.Mutex
	pending []byte
	err     error
}

func (w *lineWriter) Write(b []byte) (int, error) {
	w.mu.Lock()
	first := len(w.pending) == 0
	w.pending = append(w.pending, b...)
	w.mu.Unlock()
	if bytes.ContainsRune(b, '\n') {
		return len(b), w.flush()
	}
	if first {
		time.AfterFunc(time.Millisecond, func() { _ = w.flush() }) // the next flush reports the error
	}
	return len(b), nil
}

func (w *lineWriter) flush() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.err == nil {
		_, w.err = w.next.Write(w.pending)
	}
	w.pending = nil
	return w.err
}
