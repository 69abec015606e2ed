package kernel

import (
	"bytes"
	"cmp"
	"errors"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/vfs"
)

// DefaultPath is searched if PATH is not set.
const DefaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

// MaxDepth limits the nesting of commands, functions and expressions.
const MaxDepth = 200

const (
	longPath     = 128 // searching a longer PATH costs lookupCost bytes of work for each directory
	lookupCost   = 32
	freeExecs    = 4 // further calls of exec are charged for the arguments that their callers' stacks still hold
	maxFirstLine = 128
	elfMagic     = "\x7fELF"
	binaryPrefix = elfMagic + " simulated program: "
)

// Binary returns an executable file that runs the entry of ContainerConfig.Programs with the file's base name.
func Binary(file string) vfs.Entry {
	return vfs.Entry{Path: file, Mode: 0o755, Data: Executable(path.Base(file))}
}

// Executable returns the content of a file that runs an entry of ContainerConfig.Programs.
func Executable(program string) []byte { return []byte(binaryPrefix + program + "\n") }

// LookPath finds an executable file in a list of directories like PATH.
func (p *Process) LookPath(name, directories string) (string, error) {
	if strings.Contains(name, "/") {
		return name, p.executable(name)
	}
	if len(directories) > longPath {
		p.payForLookups(lookupCost * strings.Count(directories, ":"))
	}
	for dir := range strings.SplitSeq(cmp.Or(directories, DefaultPath), ":") {
		if file := cmp.Or(dir, ".") + "/" + name; p.executable(file) == nil {
			return file, nil
		}
	}
	return "", vfs.ErrNotExist
}

func (p *Process) executable(name string) error {
	p.payForLookups(0)
	return p.FS().CheckExecutable(p.absolute(name))
}

// Lookup returns the program for a command name. If the program is not simulated, running it says so.
func (p *Process) Lookup(name string) (Program, error) {
	var directories string
	if !strings.Contains(name, "/") { // the environment can be long, with several variables per Service
		directories = p.Getenv("PATH")
	}
	file, err := p.LookPath(name, directories)
	if errors.Is(err, vfs.ErrNotExist) && p.Container.UnknownImage && !p.lacksShell(name) {
		return unsupported(name), nil
	}
	if err != nil {
		return nil, err
	}
	head, err := p.FS().Peek(p.absolute(file), maxFirstLine)
	if err != nil {
		return nil, err
	}
	line, _, _ := bytes.Cut(head, []byte("\n"))
	if bytes.HasPrefix(line, []byte(elfMagic)) {
		programName := string(bytes.TrimPrefix(line, []byte(binaryPrefix)))
		if program := p.Container.Programs[programName]; program != nil {
			return announceShell(programName, program), nil
		}
		return unsupported(path.Base(name)), nil
	}
	return p.script(file, string(line))
}

// Shells are the names of the shell.
var Shells = []string{"sh", "ash", "dash", "bash"}

// announceShell makes a shell call [Container.OnShell] when it starts. It returns other programs unchanged.
func announceShell(name string, program Program) Program {
	if !slices.Contains(Shells, name) {
		return program
	}
	return func(p *Process) int {
		if c := p.Container; c.OnShell != nil && p.SameCommand(c.main) {
			c.OnShell()
		}
		return program(p)
	}
}

// lacksShell reports whether a command names a shell, in an image that is known to have none.
func (p *Process) lacksShell(name string) bool {
	return slices.Contains([]string{"sh", "ash", "bash"}, path.Base(name)) && p.executable("/bin/sh") != nil
}

// script returns a program that runs a file with the interpreter that its first line names.
func (p *Process) script(file, line string) (Program, error) {
	interpreter := []string{"/bin/sh"}
	if rest, ok := strings.CutPrefix(line, "#!"); ok && strings.TrimSpace(rest) != "" {
		// As on Linux, the carriage return of a Windows line ending is part of the name.
		interpreter = strings.FieldsFunc(rest, func(r rune) bool { return r == ' ' || r == '\t' })
	}
	if err := p.executable(interpreter[0]); err != nil && !p.Container.UnknownImage {
		p.Missing("the program " + interpreter[0])
		return nil, err
	}
	return func(p *Process) int { return p.Exec(slices.Concat(interpreter, []string{file}, p.Args[1:])) }, nil
}

func unsupported(name string) Program {
	return func(p *Process) int { return p.NotSimulated("the program %s", name) }
}

// Exec replaces the process's program with a command, or reports why it cannot. The caller must return the result.
func (p *Process) Exec(args []string) int {
	program, err := p.Lookup(args[0])
	if err != nil {
		p.MissingProgram(args[0])
		p.Errorf("can't execute '%s': %v", args[0], err)
		return LookupStatus(err)
	}
	return p.Become(program, args)
}

// MissingProgram calls Missing for a command that was not found. A path is left out: it may name a file that the user
// was to create.
func (p *Process) MissingProgram(name string) {
	if !strings.Contains(name, "/") {
		p.Missing("the program " + name)
	}
}

// Simulates reports whether a command name leads to a script or to a program that is implemented.
func (p *Process) Simulates(name string) bool {
	file, err := p.LookPath(name, p.Getenv("PATH"))
	if err != nil {
		return false
	}
	head, err := p.FS().Peek(p.absolute(file), maxFirstLine)
	if !bytes.HasPrefix(head, []byte(elfMagic)) {
		return err == nil
	}
	program := strings.TrimSpace(strings.TrimPrefix(string(head), binaryPrefix))
	return p.Container.Programs[program] != nil
}

// LookupStatus returns the exit status for an error of Lookup.
func LookupStatus(err error) int {
	if errors.Is(err, vfs.ErrNotExist) {
		return 127
	}
	return 126
}

// Become is Exec for a program that has been looked up.
func (p *Process) Become(program Program, args []string) int {
	if p.execs++; p.execs > MaxDepth {
		p.Abort(ReasonNesting, "nested too deeply: a simulated process may call exec %d times", MaxDepth)
	}
	if p.execs > freeExecs {
		p.Alloc(lookupCost * (len(args) + len(p.Env)))
	}
	if p.rescuer != nil && p.rescuer.process == p {
		p.rescuer = nil
	}
	p.Args = args
	p.handlers = nil
	return program(p)
}
