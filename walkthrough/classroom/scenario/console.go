package scenario

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"sync"

	"kuberow/internal/base/lazyregexp"
	"kuberow/internal/base/shellword"
	"kuberow/internal/model/nodeos"
	"kuberow/simulator/ssh"
)

// maxOutput is how much of the end of a command's output is kept.
const maxOutput = 32 << 10

// printStatus follows each command. It also resets the options with which a sourced script would affect the next one.
const printStatus = `{ printf '\036status %d\036' $?; set +eux; } 2>/dev/null`

var statusMark = lazyregexp.New("\x1estatus ([0-9]{1,3})\x1e")

// console is a shell on a simulated node that runs one command at a time. The processes that those leave behind,
// such as a port-forward, keep running until it is closed.
type console struct {
	input    io.Writer
	close    func()
	statuses chan int
	exited   chan struct{}
	exit     outcome // valid once exited is closed

	mu      sync.Mutex
	output  []byte
	missing []string
}

// outcome is the result of a command.
type outcome struct {
	status  int
	output  string
	missing []string // what it used that the simulator lacks, even if it hid the error
	err     error    // why it has no status
}

// problem returns why the status cannot be trusted, as a phrase that follows the command's name, or else "".
func (o outcome) problem() string {
	switch {
	case len(o.missing) > 0:
		return "needs " + strings.Join(o.missing, ", ")
	case o.err != nil:
		return "did not finish: " + o.err.Error()
	}
	return ""
}

// openConsole starts a shell. If that fails, so does its first command.
func (c *cluster) openConsole(node, shell string) *console {
	ctx, cancel := context.WithCancel(c.lifetime)
	stdin, input := io.Pipe()
	con := &console{input: input, close: cancel, statuses: make(chan int, 1), exited: make(chan struct{})}
	c.consoles.Go(func() {
		defer close(con.exited)
		defer stdin.Close()
		con.exit.status, con.exit.err = ssh.Run(ctx, c.config, node, nodeos.Session{
			Command: "exec " + shell + " 2>&1 8>&1", Stdin: stdin, Stdout: con, Stderr: con, Missing: con.addMissing,
		})
	})
	return con
}

func (c *console) Write(data []byte) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.output = append(c.output, data...)
	if match := statusMark().FindSubmatch(c.output); match != nil {
		status, _ := strconv.Atoi(string(match[1])) // it has only digits
		c.output = statusMark().ReplaceAll(c.output, nil)
		select {
		case c.statuses <- status:
		default: // a script printed the mark
		}
	}
	c.output = c.output[max(0, len(c.output)-maxOutput):]
	return len(data), nil
}

func (c *console) addMissing(what string) {
	const most = 10
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.missing) < most && !slices.Contains(c.missing, what) {
		c.missing = append(c.missing, what)
	}
}

// run runs a command without input. If ctx ends first, it closes the console.
func (c *console) run(ctx context.Context, command string) (o outcome) {
	// Descriptor 8 is the shell's original output, so a command's "exec >log" cannot hide the status.
	line := fmt.Sprintf("{ eval %s; } </dev/null >&8 2>&8\n%s\n", shellword.Quote(command), printStatus)
	go func() { _, _ = io.WriteString(c.input, line) }() // fails only if the shell has exited
	select {
	case o.status = <-c.statuses:
	case <-c.exited:
		o = c.exit
	case <-ctx.Done():
		o.err = context.Cause(ctx)
		c.close()
		<-c.exited
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	o.output = terminalCodes().ReplaceAllString(string(c.output), "")
	o.missing = c.missing
	c.output = nil
	c.missing = nil
	return o
}

// terminalCodes matches colors and cursor movements, which a transcript does not need.
var terminalCodes = lazyregexp.New(`\x1b\[[0-9;?]*[A-Za-z]|[\r\x08]`)

func (c *console) hasExited() bool {
	select {
	case <-c.exited:
		return true
	default:
		return false
	}
}

// lastLines returns the end of a command's output.
func lastLines(output string, n int) string {
	lines := strings.Split(strings.TrimSpace(output), "\n")
	return strings.Join(lines[max(0, len(lines)-n):], "\n")
}
