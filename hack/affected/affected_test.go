package main

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func write(t *testing.T, files map[string]string) {
	t.Helper()
	for name, text := range files {
		err := errors.Join(os.MkdirAll(filepath.Dir(name), 0o755), os.WriteFile(name, []byte(text), 0o644))
		if err != nil {
			t.Fatal(err)
		}
	}
}

func git(t *testing.T, args ...string) {
	t.Helper()
	identity := []string{"-c", "user.name=t", "-c", "user.email=t@example.org", "-c", "commit.gpgSign=false"}
	if out, err := exec.Command("git", append(identity, args...)...).CombinedOutput(); err != nil {
		t.Fatalf("git %s: %v: %s", args, err, out)
	}
}

// smallProject has one package for each way to depend on a file.
func smallProject(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	write(t, map[string]string{
		"go.mod":               "module kuberow\n\ngo 1.26\n",
		"main.go":              `package main; import (_ "kuberow/api"; _ "kuberow/lessons"; _ "kuberow/docker")`,
		"store/s.go":           "package store",
		"store/s_test.go":      `package store; const invalid = ".."`,
		"api/a.go":             `package api; import _ "kuberow/store"`,
		"api/a_test.go":        `package api_test; import _ "kuberow/helper"; const p = "../test/nested/*.yaml"`,
		"helper/h.go":          `package helper; import _ "kuberow/deleted"`,
		"lessons/l.go":         "package lessons\nimport \"embed\"\n//go:embed 01\nvar files embed.FS",
		"lessons/l_test.go":    `package lessons; const page = "../docs/lessons.md"`,
		"lessons/01/README.md": "",
		"docker/d.go":          `package docker; import _ "kuberow/docker/internal/agent/embedded"`,
		"docker/d_test.go":     "package docker",
		embedsDir + "/e.go":    "package embedded",
		agentDir + "/main.go":  "package main",
		"test/g_test.go":       `package test; var names = []string{"KUBEROW", "../docs/*.md", "../examples"}`,
		"test/nested/go.mod":   "module nested",

		"test/testdata/script/old.txtar": "cp $ROOT/store/testdata/old.db .",
	})
}

const (
	links      = "-count=1 -run " + linkTests + " ./test"
	pages      = "-count=1 -skip " + testsWithoutPages + " ./test"
	endToEnd   = "-count=1 ./test"
	everything = "./api ./docker ./lessons ./store; " + endToEnd
)

func describe(runs [][]string) string {
	var commands []string
	for _, args := range runs {
		commands = append(commands, strings.Join(args, " "))
	}
	return strings.Join(commands, "; ")
}

func TestSelection(t *testing.T) {
	smallProject(t)
	m, err := loadModule()
	if err != nil {
		t.Fatal(err)
	}
	for files, want := range map[string]string{
		"store/s.go":                     "./api ./store; " + endToEnd,
		"store/s_test.go":                "./store; " + links,
		"store/testdata/deep/x.go":       "./store; " + links,
		"store/testdata/old.db":          "./store; " + endToEnd,
		"store/README.md":                links,
		"store/deleted.sql":              "./api ./store; " + endToEnd,
		"helper/h.go":                    "./api; " + links,
		"deleted/d.go":                   "./api; " + links,
		"lessons/01/README.md":           "./lessons; " + endToEnd,
		"lessons/02/README.md":           "./lessons; " + endToEnd,
		agentDir + "/main.go":            "./docker; " + endToEnd,
		"docs/install.md":                pages,
		"docs/lessons.md":                "./lessons; " + pages,
		"docs/install.md api/a_test.go":  "./api; " + pages,
		"examples/pod.yaml":              endToEnd,
		"test/nested/pod.yaml":           "./api; " + links,
		".github/workflows/ci.yml":       links,
		"store/s_test.go go.mod":         everything,
		"internal/tools/build/agents.go": everything,
		"unknown.txt":                    everything,
		"":                               everything,
	} {
		if got := describe(m.affectedBy(strings.Fields(files)).runs()); got != want {
			t.Errorf("%q:\n got %s\nwant %s", files, got, want)
		}
	}
}

func TestChangedFiles(t *testing.T) {
	t.Chdir(t.TempDir())
	write(t, map[string]string{"edited": "1", "moved": "2", "same": "3", ".gitignore": "ignored"})
	git(t, "init", "--initial-branch=main")
	git(t, "add", ".")
	git(t, "commit", "-m", "base")
	git(t, "branch", "topic")
	write(t, map[string]string{"later on main": ""})
	git(t, "add", ".")
	git(t, "commit", "-m", "later")

	check := func(want ...string) {
		t.Helper()
		got, err := changedFiles("")
		slices.Sort(got)
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
	git(t, "branch", "--set-upstream-to=topic")
	check("later on main")

	git(t, "switch", "topic")
	git(t, "mv", "moved", "renamed")
	git(t, "commit", "-m", "move")
	write(t, map[string]string{"edited": "4", "new/ü file": "", "ignored": ""})
	check("edited", "moved", "new/ü file", "renamed")
}

func TestUnknownChanges(t *testing.T) {
	smallProject(t)
	m, err := loadModule()
	if err != nil {
		t.Fatal(err)
	}
	if s, err := m.affectedSince(""); err != nil || describe(s.runs()) != everything {
		t.Errorf("outside a clone: got %q, %v; want every package", s.runs(), err)
	}
	git(t, "init")
	for _, o := range []options{{base: "mistyped"}, {base: "mistyped", files: true}} {
		if err := run(o, nil); err == nil {
			t.Errorf("%+v: got no error for a base that does not exist", o)
		}
	}
}

func TestEveryFailedRunIsReported(t *testing.T) {
	err := test([]string{"go"}, [][]string{{"no-such-command"}, {"version"}, {"no-such-command"}})
	if err == nil || strings.Count(err.Error(), "exit status") != 2 {
		t.Errorf("got %v, want two failures", err)
	}
}
