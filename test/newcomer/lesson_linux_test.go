package newcomer

import (
	"bufio"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// openLesson returns a function that types a line in the lesson's shell, and requires want in the output.
func (u user) openLesson(number string) func(line, want string) {
	terminal, _ := u.start("./kuberow lesson " + number)
	terminal.Until("Your guess:")
	terminal.Type("1")
	prompt := "lesson " + number + " $ "
	terminal.Until(prompt)
	u.t.Cleanup(func() {
		terminal.Type("exit")
		terminal.End()
	})
	return func(line, want string) {
		u.t.Helper()
		terminal.Type(line)
		if got := terminal.Until(prompt); !strings.Contains(got, want) {
			u.t.Errorf("%s: want %q in:\n%s", line, want, got)
		}
	}
}

func TestALessonUsesTheInstalledSQLite(t *testing.T) {
	u := newUser(t)
	e2e.Must(t, os.Mkdir(u.path("bin"), 0o700))
	e2e.Must(t, os.WriteFile(u.path("bin/sqlite3"), []byte("#!/bin/sh\necho 3.36.0\n"), 0o700)) // first on the PATH
	run := u.openLesson("3")
	const sqlite = "sqlite3 .kuberow/cluster.db "
	run(sqlite+`'.mode insert' 'SELECT 42'`, "VALUES(42)")
	run(sqlite+`'SELECT 1'`, "To continue, run this command") // the lesson still reacts
	run(sqlite+`'.exit 3'; echo status $?`, "status 3")
	run(sqlite+`'.describe kv'`, "one row per change")
	// A write is applied before the lesson reacts to it.
	run(sqlite+`"DELETE FROM nodes WHERE name = 'node-3'"; `+sqlite+`'SELECT status FROM proposal'`, "done\n")
	run(`sqlite3 cluster.db .tables`, "cluster.db does not exist")
	run(`PATH=${PATH%%:*}:$HOME/bin `+sqlite+`'SELECT 42'`, "│ 42 │")
}

func TestTheRaftLessonShowsBothSidesOfAPartition(t *testing.T) {
	u := newUser(t)
	run := u.openLesson("16")
	for _, command := range []string{"sql .tables", "ripple", "raft log", "clock"} {
		u.run("./kuberow "+command, "export KUBEROW_DATA_DIR=")
	}
	ui := u.openUI("./kuberow ui")
	defer ui.stop()
	ui.awaitRoles("[follower follower leader]")
	run("kuberow raft partition leader", "")
	ui.awaitRoles("[follower leader leader]")
	run("kuberow raft heal", "")
	ui.awaitRoles("[follower follower leader]")
}

func TestUIDrawsTheLogsOfStoppedMembers(t *testing.T) {
	u := newUser(t)
	terminal, stop := u.start("./kuberow cluster up 3 --data-dir members")
	for range 3 {
		terminal.Until(": ready")
	}
	ui := u.openUI("./kuberow ui members/1")
	defer ui.stop()
	ui.awaitRoles("[follower follower leader]")
	stop()
	ui.awaitRoles("[stopped stopped stopped]")
	e2e.Must(t, u.command(`sqlite3 members/3/cluster.db '.dbconfig enable_trigger off' `+
		`'UPDATE store SET cluster_id = 1'`).Run())
	ui.awaitRoles("[stopped stopped unknown]")
}

// awaitRoles reads the feed until the Raft picture has these roles, in alphabetical order.
func (ui *webUI) awaitRoles(want string) {
	ui.t.Helper()
	feed, err := ui.client.Get(ui.url + "/feed")
	e2e.Must(ui.t, err)
	defer func() { _ = feed.Body.Close() }()
	var got string
	lines := bufio.NewScanner(feed.Body)
	for got != want && lines.Scan() {
		if lines.Text() == "event: logs" && lines.Scan() {
			got = ui.roles(strings.TrimPrefix(lines.Text(), "data: "))
		}
	}
	if got != want {
		ui.t.Fatalf("the roles are %s, want %s: %v", got, want, lines.Err())
	}
}

func (ui *webUI) roles(event string) string {
	var picture struct {
		Lanes []struct {
			Role            string
			Silent, Unknown bool
			Terms           []int
		}
	}
	e2e.Must(ui.t, json.Unmarshal([]byte(event), &picture))
	var roles []string
	for _, lane := range picture.Lanes {
		switch {
		case lane.Unknown:
			lane.Role = "unknown"
		case len(lane.Terms) == 0:
			lane.Role = "empty"
		case lane.Silent:
			lane.Role = "stopped"
		}
		roles = append(roles, lane.Role)
	}
	slices.Sort(roles)
	return fmt.Sprint(roles)
}
