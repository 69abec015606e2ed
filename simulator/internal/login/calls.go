package login

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/netip"
	"path"

	"kuberow/internal/model/nodeos"
	"kuberow/simulator/internal/kernel"
	"kuberow/simulator/internal/network"
	"kuberow/simulator/internal/vfs"
)

// perform carries out a native program's system call, within the limits of its simulated process.
func perform(p *kernel.Process, call nodeos.Call) (reply nodeos.Reply) {
	var err error
	switch call.Operation {
	case nodeos.ReadInput:
		reply.Data, err = readInput(p)
	case nodeos.WriteOutput:
		_, err = p.Stdout().Write(call.Data)
	case nodeos.WriteError:
		_, err = p.Stderr().Write(call.Data)
	case nodeos.MakeRaw:
		if terminal := p.Terminal(0); terminal != nil {
			terminal.Raw = true
			p.OnExit(func() { terminal.Raw = false })
		}
	case nodeos.Stat:
		var info vfs.Info
		if info, err = p.FS().Stat(p.Path(call.Name)); err == nil {
			reply.Mode = info.Mode()
		}
	case nodeos.ReadDir:
		reply.Names, err = readDir(p, p.Path(call.Name))
	case nodeos.ReadFile:
		reply.Data, err = p.ReadFile(call.Name)
	case nodeos.WriteFile:
		err = writeFile(p, call)
	case nodeos.Execute:
		child := p.Fork(func(child *kernel.Process) int { return child.Exec(call.Args) })
		if status := p.Join(child); status != 0 {
			err = fmt.Errorf("exit status %d", status)
		}
	case nodeos.Forward:
		err = forward(p, call)
	case nodeos.Missing:
		p.Missing(call.Name)
	case nodeos.NotSimulated:
		p.NotSimulated("%s", call.Name)
	}
	if err != nil {
		return nodeos.Reply{Error: err.Error(), NotExist: errors.Is(err, fs.ErrNotExist)}
	}
	return reply
}

func readInput(p *kernel.Process) ([]byte, error) {
	buffer := make([]byte, 16<<10)
	n, err := p.Stdin().Read(buffer)
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return buffer[:n], err
}

func readDir(p *kernel.Process, dir string) (names []string, err error) {
	entries, err := p.FS().ReadDir(dir)
	for _, entry := range entries {
		p.Step(1)
		target, err := p.FS().Stat(path.Join(dir, entry.Name()))
		isFile := err == nil && target.Mode().IsRegular()
		if isFile || entry.IsDir() {
			names = append(names, entry.Name())
		}
	}
	return names, err
}

func writeFile(p *kernel.Process, call nodeos.Call) error {
	name := p.Path(call.Name)
	p.Work(len(call.Data))
	if call.Mode.IsDir() {
		return p.FS().MkdirAll(name, 0o755)
	}
	if err := p.FS().MkdirAll(path.Dir(name), 0o755); err != nil {
		return err
	}
	return p.FS().WriteFile(name, call.Data, call.Mode)
}

func forward(p *kernel.Process, call nodeos.Call) error {
	pod, err := netip.ParseAddr(call.Name)
	if err != nil {
		return err
	}
	for _, ports := range call.Args {
		var local, remote uint16
		if _, err := fmt.Sscanf(ports, "%d:%d", &local, &remote); err != nil || local == 0 {
			p.NotSimulated("forwarding the ports %s on a node", ports)
		}
		if err := network.Forward(p, local, netip.AddrPortFrom(pod, remote)); err != nil {
			return fmt.Errorf("unable to listen on port %d: %w", local, err)
		}
		p.Printf("Forwarding from 127.0.0.1:%d -> %d\n", local, remote)
	}
	return nil
}
