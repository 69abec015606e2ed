package machine

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"kuberow/simulator/internal/kernel"
)

// kubeadmLog lists the phases that have reset files. A drill's review reads it.
const kubeadmLog = "/var/log/kubeadm.log"

// kubeadm adds the phase kubelet-start to the node's other phases, which may be nil.
func (m *Machine) kubeadm(others kernel.Program) kernel.Program {
	return func(p *kernel.Process) int {
		args := strings.Join(p.Args[1:], " ")
		phase := others
		if args == "init phase kubelet-start" || args == "join phase kubelet-start" {
			phase = m.resetKubelet
		}
		if phase == nil {
			return p.NotSimulated("kubeadm %s (this node has only join phase kubelet-start)", args)
		}
		status := phase(p)
		if status == 0 && strings.Contains(args, " phase ") {
			// The repair counts even if the log is missing or cannot be written.
			log, _ := p.FS().ReadFile(kubeadmLog)
			_ = p.FS().WriteFile(kubeadmLog, fmt.Appendln(slices.Clip(log), "kubeadm", args), 0o640)
		}
		return status
	}
}

// resetKubelet writes all of the kubelet's original files, so that no edit can disable a node for good.
func (m *Machine) resetKubelet(p *kernel.Process) int {
	_, _ = fmt.Fprintln(p.Stderr(), "kuberow: this reset works only here. A real kubeadm needs a token to join, "+
		"and restores neither the kubelet's binary nor its unit.")
	for _, f := range m.kubeletFiles() {
		err := p.FS().MkdirAll(path.Dir(f.Path), 0o755)
		if err != nil {
			return p.Errorf("%s: %v", f.Path, err)
		}
		if f.Mode.IsDir() {
			err = p.FS().MkdirAll(f.Path, f.Mode.Perm())
		} else {
			_ = p.FS().Remove(f.Path) // to reset its mode; the write reports any problem
			err = p.FS().WriteFile(f.Path, f.Data, f.Mode)
		}
		if err != nil {
			return p.Errorf("%s: %v", f.Path, err)
		}
		p.Printf("[kubelet-start] Wrote %s\n", f.Path)
	}
	return p.Exec([]string{"sh", "-c", "systemctl daemon-reload && systemctl restart kubelet"})
}
