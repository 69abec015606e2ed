package cli_test

import (
	"bufio"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"syscall"
	"testing"
	"time"

	"kuberow/cli"
)

func TestMain(m *testing.M) {
	if cli.Called() == "kubectl" {
		os.Exit(cli.Run(os.Args, cli.StandardStreams()))
	}
	os.Exit(m.Run())
}

// Who starts a kubectl proxy beside a test ends it with a signal, or at a terminal with Ctrl-C.
func TestASignalEndsKubectl(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("no signals there")
	}
	config := filepath.Join(t.TempDir(), "kubeconfig")
	text := `{"clusters": [{"name": "c", "cluster": {"server": "http://127.0.0.1:1"}}], "contexts": [{"name": "c", "context": {"cluster": "c"}}], "current-context": "c"}`
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	for _, s := range []os.Signal{os.Interrupt, syscall.SIGTERM} {
		c := exec.CommandContext(ctx, os.Args[0], "proxy", "--port=0", "--kubeconfig="+config)
		c.Args[0] = "kubectl"
		out, err := c.StdoutPipe()
		if err != nil {
			t.Fatal(err)
		}
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		if line, err := bufio.NewReader(out).ReadString('\n'); err != nil {
			t.Errorf("kubectl proxy says %q: %v", line, err)
		}
		if err := c.Process.Signal(s); err != nil {
			t.Error(err)
		}
		if err := c.Wait(); ctx.Err() != nil {
			t.Fatalf("%v did not end kubectl proxy: %v", s, err)
		}
	}
}
