package nodeos

import (
	"context"
	"io/fs"
)

// The administrator's credentials in a node's kubeconfig. A node's files are stored in the database, so they never
// hold the real ones. kubectl substitutes those when it connects.
const (
	AdminCertificate = "kuberow: a placeholder for admin.crt\n"
	AdminKey         = "kuberow: a placeholder for admin.key\n"
)

// RunNative runs a program whose real code is part of kuberow, and returns its exit status. The program acts on its
// node through system, which is safe for concurrent use and returns once ctx is done.
type RunNative func(ctx context.Context, command Command, system func(Call) Reply) (int, error)

// Command is one run of a native program.
type Command struct {
	Args, Env []string
	Dir       string
	Terminal  bool     // standard input is a terminal
	APIHosts  []string // the names and addresses of the control plane, as this node sees it
}

// Operation is the kind of a Call.
type Operation int

// The operations, with the fields of Call that they use.
const (
	ReadInput    Operation = iota // an empty reply is the end of the input
	WriteOutput                   // Data
	WriteError                    // Data
	MakeRaw                       // puts the terminal into raw mode until the program exits
	Stat                          // Name; follows links
	ReadDir                       // Name; omits links to directories, and devices
	ReadFile                      // Name
	WriteFile                     // Name, Mode, Data; creates the parents, and a directory if Mode says so
	Execute                       // Args; runs a program of the node
	Forward                       // Name is a pod's address, and Args are pairs of ports as LOCAL:REMOTE
	Missing                       // Name; see Session.Missing
	NotSimulated                  // Name; abandons the script
)

// Call is a native program's system call.
type Call struct {
	Operation Operation
	Name      string
	Args      []string
	Mode      fs.FileMode
	Data      []byte
}

// Reply is the result of a Call.
type Reply struct {
	Data     []byte
	Names    []string
	Mode     fs.FileMode
	Error    string
	NotExist bool // the error is fs.ErrNotExist
}
