package smoke

import (
	"bufio"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sys/windows"

	"kuberow/test/e2e"
)

// A console's input handle has no size, so it takes another test than the output handle to recognize it.
func TestLabAsksForANameInAConsole(t *testing.T) {
	const inConsole = "KUBEROW_TEST_CONSOLE"
	if os.Getenv(inConsole) == "" { // a test runner may have no console, so the test restarts itself in a hidden one
		self, err := os.Executable()
		e2e.Must(t, err)
		cmd := exec.CommandContext(t.Context(), self, "-test.run=^"+t.Name()+"$")
		cmd.Env = append(os.Environ(), inConsole+"=1")
		cmd.SysProcAttr = &syscall.SysProcAttr{CreationFlags: windows.CREATE_NO_WINDOW}
		if out, err := cmd.CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	console, err := os.OpenFile("CONIN$", os.O_RDWR, 0)
	e2e.Must(t, err)
	defer console.Close()
	cmd := newUser(t).command("lab", "start", "repair")
	output, err := cmd.StdoutPipe()
	e2e.Must(t, err)
	cmd.Stdin = console
	cmd.Stderr = cmd.Stdout
	e2e.Must(t, cmd.Start())
	defer func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}()
	if prompt, err := bufio.NewReader(output).ReadString(':'); !strings.Contains(prompt, "your teacher") {
		t.Errorf("got %q, %v; want a prompt for the student's name", prompt, err)
	}
}
