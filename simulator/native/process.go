package native

import (
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"kuberow/internal/model/nodeos"
)

const childArgument = "--run-node-program"

// registered is false in a binary that embeds the server, which would not act as a child if it were started again.
var registered bool

// Register declares that this binary has the programs. In a child, it runs one of them and exits.
func Register(programs map[string]func(*Process) int) {
	registered = true
	_, _ = originalBinary() // Executable reports the error
	if len(os.Args) != 2 || os.Args[1] != childArgument {
		return
	}
	p := &Process{requests: gob.NewEncoder(os.Stdout)}
	responses := gob.NewDecoder(os.Stdin)
	if err := responses.Decode(&p.Start); err != nil {
		fmt.Fprintf(os.Stderr, "kuberow: %s is only for the server: %v\n", childArgument, err)
		os.Exit(2)
	}
	// Libraries must not disturb the calls.
	os.Stdin = nil
	os.Stdout = os.Stderr
	p.Stdin = &input{process: p}
	p.Stdout = output{p, nodeos.WriteOutput}
	p.Stderr = output{p, nodeos.WriteError}
	go p.receive(responses)
	os.Exit(programs[p.Args[0]](p))
}

// Process is a child's view of its simulated process.
type Process struct {
	Start
	Stdin          io.Reader
	Stdout, Stderr io.Writer

	sending  sync.Mutex
	requests *gob.Encoder
	lastID   atomic.Int64
	pending  sync.Map     // a chan nodeos.Reply for each ID
	waiting  atomic.Int64 // the number of calls in progress
}

// receive exits when the server does, even if that was killed.
func (p *Process) receive(responses *gob.Decoder) {
	for {
		var r response
		if responses.Decode(&r) != nil {
			os.Exit(1)
		}
		if reply, ok := p.pending.LoadAndDelete(r.ID); ok {
			reply.(chan nodeos.Reply) <- r.Reply
		}
	}
}

// Call performs a system call on the node.
func (p *Process) Call(call nodeos.Call) (nodeos.Reply, error) {
	p.waiting.Add(1)
	defer p.waiting.Add(-1)
	id := p.lastID.Add(1)
	replies := make(chan nodeos.Reply, 1)
	p.pending.Store(id, replies)
	p.sending.Lock()
	err := p.requests.Encode(request{id, call})
	p.sending.Unlock()
	if err != nil {
		return nodeos.Reply{}, err
	}
	reply := <-replies
	if reply.NotExist {
		err = fs.ErrNotExist
	} else if reply.Error != "" {
		err = errors.New(reply.Error)
	}
	if err != nil && call.Name != "" {
		err = fmt.Errorf("%s: %w", call.Name, err)
	}
	return reply, err
}

// ReadFile reads a file of the node.
func (p *Process) ReadFile(name string) ([]byte, error) {
	reply, err := p.Call(nodeos.Call{Operation: nodeos.ReadFile, Name: name})
	return reply.Data, err
}

// WriteFile writes a file of the node, and creates its parents.
func (p *Process) WriteFile(name string, data []byte, mode fs.FileMode) error {
	_, err := p.Call(nodeos.Call{Operation: nodeos.WriteFile, Name: name, Data: data, Mode: mode})
	return err
}

// Stat returns the mode of a file of the node.
func (p *Process) Stat(name string) (fs.FileMode, error) {
	reply, err := p.Call(nodeos.Call{Operation: nodeos.Stat, Name: name})
	return reply.Mode, err
}

// Getenv returns a variable of the simulated process.
func (p *Process) Getenv(name string) string {
	for _, pair := range slices.Backward(p.Env) {
		if value, ok := strings.CutPrefix(pair, name+"="); ok {
			return value
		}
	}
	return ""
}

// Missing reports something that the simulator lacks, and lets the script continue.
func (p *Process) Missing(what string) {
	_, _ = p.Call(nodeos.Call{Operation: nodeos.Missing, Name: what}) // fails only if the session has ended
}

// NotSimulated abandons the script. It does not return.
func (p *Process) NotSimulated(format string, args ...any) {
	_, _ = p.Call(nodeos.Call{Operation: nodeos.NotSimulated, Name: fmt.Sprintf(format, args...)}) // it always fails
	os.Exit(1)
}

// input reads only on demand, so that a program in a "while read" loop leaves the loop's input alone.
type input struct {
	process *Process
	unread  []byte
}

func (in *input) Read(b []byte) (int, error) {
	if len(in.unread) == 0 {
		reply, err := in.process.Call(nodeos.Call{Operation: nodeos.ReadInput})
		if err != nil {
			return 0, err
		}
		if len(reply.Data) == 0 {
			return 0, io.EOF
		}
		in.unread = reply.Data
	}
	n := copy(b, in.unread)
	in.unread = in.unread[n:]
	return n, nil
}

type output struct {
	process   *Process
	operation nodeos.Operation
}

func (o output) Write(b []byte) (n int, err error) {
	for chunk := range slices.Chunk(b, 32<<10) {
		if _, err := o.process.Call(nodeos.Call{Operation: o.operation, Data: chunk}); err != nil {
			return n, err
		}
		n += len(chunk)
	}
	return n, nil
}
