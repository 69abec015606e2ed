package test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"kuberow/docker/dockertest"
	"kuberow/server/datadir"
	"kuberow/test/e2e"
)

// TestScripts runs testdata/script/*.txtar: sessions of a person at a shell.
// They want a built kuberow and kubectl (make test says where they are); those
// on Docker want an engine, and fail without one where KUBEROW_REQUIRE_DOCKER=1.
//
// Commands beside testscript's own: serve starts a server (its flags follow)
// and sets KUBECONFIG; down ends it (stop is testscript's own: it ends the script); eventually repeats a command until it
// succeeds; images imports what containers run; settle waits until the controllers are idle; keptrows compares the
// database with a stored one.
func TestScripts(t *testing.T) {
	runScripts(t, slices.DeleteFunc(allScripts(t), isReleasedScript))
}

func allScripts(t *testing.T) []string {
	files, err := filepath.Glob("testdata/script/*.txtar")
	if err != nil || len(files) == 0 {
		t.Fatalf("no scripts: %v", err)
	}
	return files
}

func runScripts(t *testing.T, files []string) {
	needBinary(t)
	kuberow := e2e.Kuberow(t)
	kubectl := e2e.Optional(t, "KUBECTL")
	if kubectl == "" {
		t.Fatal("KUBECTL is not set: it names the kubectl to run, make test builds one")
	}
	etcdctl := e2e.Optional(t, "ETCDCTL")
	helm := e2e.Optional(t, "HELM")
	root, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	// Under nohup, servers would inherit an ignored SIGHUP. A handled signal is reset to its default in a child.
	if signal.Ignored(syscall.SIGHUP) {
		signal.Notify(make(chan os.Signal, 1), syscall.SIGHUP)
	}
	docker := dockertest.Answers(t)
	testscript.Run(t, testscript.Params{
		Files: files,
		Setup: func(e *testscript.Env) error {
			bin := filepath.Join(e.WorkDir, "bin")
			if err := os.MkdirAll(bin, 0o755); err != nil {
				return err
			}
			programs := map[string]string{"kubectl": kubectl, "kuberow": kuberow}
			if etcdctl != "" {
				programs["etcdctl"] = etcdctl
			}
			e.Setenv("HELM", helm)
			for name, target := range programs {
				if err := os.Symlink(target, filepath.Join(bin, name)); err != nil {
					return err
				}
			}
			e.Setenv("PATH", bin+string(os.PathListSeparator)+e.Getenv("PATH"))
			e.Setenv("HOME", e.WorkDir)
			e.Setenv("ROOT", root) // of the repository
			e.Setenv("PATIENCE", patience.String())
			e.Setenv("KUBECONFIG", filepath.Join(e.WorkDir, "data", "kubeconfig"))
			e.Setenv("DOCKER_HOST", os.Getenv("DOCKER_HOST"))
			e.Setenv("GOGC", os.Getenv("GOGC")) // not for serve, whose own tuning the scripts test
			e.Values["server"] = &server{}
			e.Defer(func() {
				if s := e.Values["server"].(*server); s.running != nil { // the script ended before it had ended the server: most likely it failed
					t.Logf("%s: what the cluster says\n%s", filepath.Base(e.WorkDir), state(e))
					t.Logf("%s: what the server said\n%s", filepath.Base(e.WorkDir), s.end(os.Kill))
				}
				if label, err := datadir.DockerLabel(filepath.Join(e.WorkDir, "data")); err == nil && docker {
					if err := dockertest.RemoveAll(context.Background(), label); err != nil {
						t.Error(err)
					}
				}
			})
			return nil
		},
		Condition: func(name string) (bool, error) {
			switch name {
			case "docker":
				return docker, nil
			case "etcdctl":
				return etcdctl != "", nil
			case "helm":
				return helm != "", nil
			case "userns":
				return exec.Command("unshare", "--map-root-user", "--mount", "--net", "true").Run() == nil, nil
			case "sqlite3":
				_, err := exec.LookPath("sqlite3")
				return err == nil, nil
			}
			return false, fmt.Errorf("unknown condition %q", name)
		},
		Cmds: map[string]func(*testscript.TestScript, bool, []string){
			"serve":      cmdServe,
			"settle":     cmdSettle,
			"down":       cmdDown,
			"eventually": cmdEventually,
			"images":     cmdImages,
			"keptrows":   cmdKeptRows,
		},
	})
}

// state is what a person would look at first when a script fails.
func state(e *testscript.Env) string {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	var all strings.Builder
	for _, what := range [][]string{{"pods", "-o", "wide"}, {"events", "--sort-by=.metadata.creationTimestamp"}} {
		cmd := exec.CommandContext(ctx, filepath.Join(e.WorkDir, "bin", "kubectl"), append([]string{"get", "-A"}, what...)...)
		cmd.Env = e.Vars
		out, err := cmd.CombinedOutput()
		all.Write(out)
		if err != nil {
			fmt.Fprintln(&all, err)
		}
	}
	return all.String()
}

// TestMain compiles the command once, for all tests that run it, unless KUBEROW
// names one that is built already, as make test does.
func TestMain(m *testing.M) {
	if os.Getenv("KUBEROW_E2E") == "" || os.Getenv("KUBEROW") != "" {
		os.Exit(m.Run())
	}
	dir, err := os.MkdirTemp("", "kuberow-golden-")
	if err == nil {
		err = os.Setenv("KUBEROW", filepath.Join(dir, "kuberow"))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	build := exec.Command("go", "build", "-o", os.Getenv("KUBEROW"), "kuberow")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	code := 1
	if text, err := build.CombinedOutput(); err != nil {
		fmt.Fprintf(os.Stderr, "build kuberow: %v\n%s", err, text)
	} else {
		code = m.Run()
	}
	os.RemoveAll(dir)
	os.Exit(code)
}

// server is the kuberow that a script started.
type server struct {
	running *e2e.Process // or nil
}

// patience bounds every wait for what must come, scripts' own too ($PATIENCE). It is long: containers start slowly where all tests run at once.
const patience = e2e.Timeout

// cmdServe starts kuberow serve --data-dir data with the flags given, and waits
// for the line that says it is ready.
func cmdServe(ts *testscript.TestScript, neg bool, args []string) {
	s := ts.Value("server").(*server)
	if s.running != nil {
		ts.Fatalf("serve: a server runs already")
	}
	path := strings.SplitN(ts.Getenv("PATH"), string(os.PathListSeparator), 2)[0]
	cmd := exec.Command(filepath.Join(path, "kuberow"), append([]string{"serve", "--data-dir", ts.MkAbs("data"), "--secure-port", "0"}, args...)...)
	cmd.Dir = ts.MkAbs(".")
	cmd.Env = append(os.Environ(), "HOME="+ts.Getenv("HOME"))
	cmd.Stdout = io.Discard // scripts expect the ready line on standard error
	var err error
	s.running, err = e2e.Start(cmd)
	ts.Check(err)
	_, err = s.running.Await(e2e.Ready)
	if neg && errors.Is(err, e2e.ErrExited) {
		ts.Logf("%s", s.end(os.Kill))
		return
	}
	ts.Check(err)
	if neg {
		ts.Fatalf("serve: it started, and should not")
	}
	ts.Logf("%s", s.running.Output())
}

// cmdSettle waits until the controllers have reacted to every write. The ready line waits only for the nodes, not
// for their other first writes, and a pod that waits for one of those has it as its cause.
func cmdSettle(ts *testscript.TestScript, _ bool, _ []string) {
	for after := "0"; ; {
		// Heartbeats cause nothing, and on a busy machine they arrive faster than this loop runs.
		query := "SELECT DISTINCT origin FROM request WHERE origin > " + after +
			" AND NOT (verb <> 'create' AND key GLOB '/registry/leases/*') ORDER BY origin"
		ts.Check(ts.Exec("kuberow", "sql", "--data-dir", "data", "-o", "csv", query))
		origins := strings.Fields(strings.TrimPrefix(ts.ReadFile("stdout"), "origin"))
		if len(origins) == 0 {
			return
		}
		for _, after = range origins {
			ts.Check(ts.Exec("kubectl", "get", "--raw", "/settled?revision="+after))
		}
	}
}

// end sends a signal, waits for the exit, and returns what the server printed.
func (s *server) end(signal os.Signal) string {
	p := s.running
	if p == nil {
		return ""
	}
	s.running = nil
	_ = p.Stop(signal)
	return p.Output()
}

// cmdDown stops the server with SIGINT, or with the signal that -kill or -hup names.
func cmdDown(ts *testscript.TestScript, neg bool, args []string) {
	s := ts.Value("server").(*server)
	signal := map[string]os.Signal{"": os.Interrupt, "-kill": os.Kill, "-hup": syscall.SIGHUP}[strings.Join(args, " ")]
	if signal == nil {
		ts.Fatalf("usage: down [-kill | -hup]")
	}
	ts.Logf("%s", s.end(signal))
}

// cmdEventually repeats a command until it succeeds: eventually [-out REGEXP] COMMAND ARGS.
// ^ and $ match at every line, so empty output is \A\z.
func cmdEventually(ts *testscript.TestScript, neg bool, args []string) {
	var want *regexp.Regexp
	if args[0] == "-out" {
		want = regexp.MustCompile("(?m)" + args[1])
		args = args[2:]
	}
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	tick := time.NewTicker(200 * time.Millisecond)
	defer tick.Stop()
	for {
		cmd := exec.CommandContext(ctx, lookPath(ts, args[0]), args[1:]...)
		cmd.Dir = ts.MkAbs(".")
		cmd.Env = []string{"PATH=" + ts.Getenv("PATH"), "HOME=" + ts.Getenv("HOME"), "KUBECONFIG=" + ts.Getenv("KUBECONFIG")}
		cmd.Env = append(cmd.Env, "DOCKER_HOST="+ts.Getenv("DOCKER_HOST"))
		out, err := cmd.CombinedOutput()
		good := err == nil && (want == nil || want.Match(out))
		if good != neg {
			ts.Logf("%s", out)
			return
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			ts.Fatalf("eventually: still not so after %s: %v\n%s", patience, err, out)
		}
	}
}

func lookPath(ts *testscript.TestScript, name string) string {
	for _, dir := range filepath.SplitList(ts.Getenv("PATH")) {
		if path := filepath.Join(dir, name); fileExists(path) {
			return path
		}
	}
	ts.Fatalf("%s is not on PATH", name)
	return ""
}

func fileExists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}

// cmdImages imports test images: images NAME... of busybox, images -program FILE NAME of one executable on PATH.
func cmdImages(ts *testscript.TestScript, neg bool, args []string) {
	if args[0] == "-program" {
		ts.Check(dockertest.Program(context.Background(), args[2], lookPath(ts, args[1])))
		return
	}
	ts.Check(dockertest.Busybox(context.Background(), args...))
}
