package newcomer

import (
	"os"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

func TestFollowingTheWelcome(t *testing.T) {
	u := newUser(t)
	welcome, stop := u.serve(serveLine)
	defer stop()
	if !strings.HasPrefix(welcome, "kuberow: ready") || !strings.Contains(welcome, "\nPods are simulated. ") {
		t.Fatalf("unexpected welcome:\n%s", welcome)
	}
	for line := range strings.Lines(welcome) {
		if len(line) > 80 {
			t.Errorf("the line does not fit a terminal: %s", line)
		}
	}
	commandTo := func(purpose string) string {
		_, rest, _ := strings.Cut(welcome, purpose)
		command, _, _ := strings.Cut(rest, "\n")
		return command
	}

	u.run(commandTo("Run an app"), "deployment.apps/web created")
	eventually(t, "Running", func() string { return u.run(commandTo("List its pods"), "") })
	u.run(commandTo("Query with SQL"), "SELECT")
	u.run(commandTo("Open the file"), "CREATE TABLE kv")
	u.run(commandTo("Read the book"), "How Kubernetes stores state")
	u.run("./kuberow docs lesson 10", "observedGeneration")
	u.run("./kuberow docs finalizer", "delays deletion")
	u.run(commandTo("Read the manual"), "  tutorial ")
	u.run("./kuberow docs tutorial", "Related pages: ")
	u.run("./kuberow docs restore a snapshot", "  snapshots ")
	u.run("./kuberow docs qqqq", `kuberow: no page mentions "qqqq"`)

	e2e.Must(t, os.WriteFile(u.path("browser"), []byte("#!/bin/sh\necho \"$1\" >opened\n"), 0o700))
	ui := u.openUI("BROWSER=./browser " + commandTo("Open the web UI"))
	defer ui.stop()
	eventually(t, ui.url+"/?key=", func() string { return u.run("cat opened", "") })
	ui.awaitObject("pods", "web-")
	ui.await("/", `href="docs/"`)
	ui.await("/docs/", `href="tutorial.html"`)

	lesson, _ := u.start(commandTo("Take a lesson"))
	lesson.Until("Your guess:")
}

func TestBareCommandFitsATerminal(t *testing.T) {
	u := newUser(t)
	if text := u.run("./kuberow", "kuberow --help"); strings.Count(text, "\n") > 10 {
		t.Errorf("kuberow prints:\n%s", text)
	}
	u.run("./kuberow --help", "Learn and teach:")
}

func TestExamplesAreInTheBinary(t *testing.T) {
	u := newUser(t)
	u.run("./kuberow docs examples/encryption.yaml", "kind: EncryptionConfiguration")
	u.run("./kuberow docs examples/operator", "which has examples/bakery.yaml")
}
