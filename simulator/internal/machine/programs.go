package machine

import (
	"bytes"
	"context"
	"errors"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/options"
	"kuberow/simulator/internal/vfs"
)

func (m *Machine) addPrograms() {
	programs := Editors(nil)
	maps.Copy(programs, map[string]kernel.Program{
		"kubelet": m.kubelet, "systemctl": m.systemctl, "journalctl": journalctl, "sudo": sudo, "su": su,
		"chroot": m.chroot,
		"service": func(p *kernel.Process) int {
			args := slices.Clone(p.Args[1:])
			slices.Reverse(args)
			return p.Exec(append([]string{"systemctl"}, args...))
		},
		"less": less, "whereis": whereis,
	})
	maps.Copy(programs, m.Programs)
	programs["kubeadm"] = m.kubeadm(programs["kubeadm"])
	m.Programs = programs
}

// sudo changes nothing, because the only user is root.
func sudo(p *kernel.Process) int {
	o := options.Parse(p, p.Args[1:], options.Leading+"i s E H")
	if len(o.Operands) == 0 {
		return p.Exec([]string{"bash"})
	}
	isCommand := func(word string) bool { return !strings.Contains(word, "=") }
	if i := slices.IndexFunc(o.Operands, isCommand); i >= 0 {
		name := o.Operands[i]
		if _, err := p.Lookup(name); err != nil {
			p.MissingProgram(name)
			return p.Errorf("%s: command not found", name)
		}
	}
	return p.Exec(append([]string{"env"}, o.Operands...))
}

// less runs cat, but keeps its own name for error messages.
func less(p *kernel.Process) int { return p.Become(p.Container.Programs["cat"], p.Args) }

// whereis finds only programs, because a node has no manual pages or sources.
func whereis(p *kernel.Process) int {
	names := options.Parse(p, p.Args[1:], "b").Operands
	if len(names) == 0 {
		return p.Errorf("not enough arguments")
	}
	for _, name := range names {
		name = path.Base(name)
		found := []string{name + ":"}
		for dir := range strings.SplitSeq(kernel.DefaultPath+":"+p.Getenv("PATH"), ":") {
			p.Step(1)
			dir, err := p.FS().RealPath(p.Path(dir)) // /bin is /usr/bin
			if err != nil {
				continue
			}
			file := path.Join(dir, name)
			if _, err := p.FS().Stat(file); err == nil && !slices.Contains(found, file) {
				found = append(found, file)
			}
		}
		p.Printf("%s\n", strings.Join(found, " "))
	}
	return 0
}

func su(p *kernel.Process) int {
	if slices.ContainsFunc(p.Args[1:], func(arg string) bool { return arg != "-" && arg != "root" }) {
		return p.NotSimulated("%s", strings.Join(p.Args, " "))
	}
	return p.Exec([]string{"bash"})
}

// chroot enters a mount of the node's root, such as /host in kubectl debug.
func (m *Machine) chroot(p *kernel.Process) int {
	args := options.Parse(p, p.Args[1:], options.Leading).Operands
	if len(args) == 0 {
		return p.Errorf("missing operand")
	}
	dir, _ := p.FS().RealPath(p.Path(args[0])) // MountOf fails too
	switch mount, err := p.FS().MountOf(p.Path(args[0])); {
	case err != nil:
		return p.Errorf("cannot change root directory to '%s': %v", args[0], err)
	case p.FS().User.UID != 0:
		return p.Errorf("cannot change root directory to '%s': %v", args[0], vfs.ErrNotPermitted)
	case mount.Volume != m.Root || mount.SubPath != "" || mount.Path != dir:
		return p.NotSimulated("chroot to another directory than the node's root")
	default:
		p.Root = vfs.New(p.FS().User, p.Now, m.Mounts("/", vfs.Mount{Path: "/", ReadOnly: mount.ReadOnly})...)
		p.Root.Proc = p.Container.FS.Proc
	}
	p.Dir = "/"
	args = args[1:]
	if len(args) == 0 {
		args = []string{"bash"}
	}
	return p.Exec(args)
}

// Editors returns vi and its relatives, which pass a file to edit. Without that function, they say what to use.
func Editors(edit func(ctx context.Context, name string, data []byte) ([]byte, error)) map[string]kernel.Program {
	editor := func(p *kernel.Process) int {
		files := options.Parse(p, p.Args[1:], "").Operands
		if edit == nil {
			return p.Errorf("editing needs kuberow ssh in a terminal; here, use sed -i or cat > FILE")
		}
		if len(files) != 1 {
			return p.Errorf("expected one file name")
		}
		name := p.Path(files[0])
		old, err := p.ReadFile(name)
		if errors.Is(err, fs.ErrNotExist) {
			err = p.FS().Access(path.Dir(name), vfs.MayWrite)
		} else if err == nil {
			err = p.FS().Access(name, vfs.MayWrite)
		}
		if err != nil {
			return p.Errorf("%s: %v", name, err)
		}
		var edited []byte
		if err := p.Outside(kernel.Instant{}, func(ctx context.Context) { edited, err = edit(ctx, name, old) }); err != nil {
			return p.Errorf("%v", err)
		}
		if err == nil && !bytes.Equal(old, edited) {
			err = overwrite(p.FS(), name, edited)
		}
		if err != nil {
			return p.Errorf("%s: %v", name, err)
		}
		return 0
	}
	return map[string]kernel.Program{"vi": editor, "vim": editor, "nano": editor}
}

// overwrite leaves a file intact if its volume is full.
func overwrite(files *vfs.FS, name string, data []byte) error {
	if mount, err := files.MountOf(name); err == nil && mount.Volume.Size()+int64(len(data)) > mount.Volume.Limit() {
		return vfs.ErrNoSpace
	}
	return files.WriteFile(name, data, 0o644)
}
