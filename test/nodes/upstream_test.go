//go:build nodes && linux

package nodes

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"kuberow/test/e2e"
	"kuberow/test/upstreamtest"
	"kuberow/walkthrough/manual/book"
)

// upstream is a control plane of upstream's programs, with three etcd members and no nodes. Its ports are fixed,
// because the tests have a network namespace of their own.
type upstream struct {
	t       *testing.T
	dir     string
	env     []string
	plane   *upstreamtest.Plane
	members int // that still run
}

func startUpstream(t *testing.T) *upstream {
	u := &upstream{t: t, dir: t.TempDir(), members: 3}
	programs, err := filepath.Abs(*tools)
	e2e.Must(t, err)
	config := upstreamtest.Config{Tools: programs, APIPort: 6443}
	for i := range u.members {
		config.Members = append(config.Members, upstreamtest.Member{ClientPort: 23791 + i, PeerPort: 23801 + i})
	}
	u.plane = upstreamtest.Start(t, config)
	u.plane.StartComponent("kube-controller-manager")
	u.env = []string{
		"PATH=" + u.dir + ":" + programs + ":" + os.Getenv("PATH"), "HOME=" + u.dir,
		"KUBECONFIG=" + u.plane.Kubeconfig, "ETCDCTL_ENDPOINTS=" + u.plane.EtcdURL(),
	}
	e2e.Must(t, os.Symlink(e2e.Kubectl(t), filepath.Join(u.dir, "kubectl")))
	u.await("kubectl get serviceaccount default")
	return u
}

func (u *upstream) run(line string) (string, error) {
	ctx, cancel := context.WithTimeout(u.t.Context(), time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", line)
	cmd.Dir = u.dir
	cmd.Env = u.env
	cmd.WaitDelay = 10 * time.Second
	output, err := cmd.CombinedOutput()
	return book.Printed(string(output)), err
}

// await repeats a command until it succeeds.
func (u *upstream) await(line string) {
	e2e.Must(u.t, e2e.Retry(e2e.Timeout, func() error {
		if output, err := u.run(line); err != nil {
			return fmt.Errorf("%s: %w: %s", line, err, output)
		}
		return nil
	}))
}

// do performs an action that a chapter asks of its reader.
func (u *upstream) do(action string) {
	switch action {
	case "restart kube-apiserver":
		u.plane.StartAPIServer()
		u.plane.StartComponent("kube-controller-manager") // it exits if it could not renew its Lease meanwhile
	case "restart kube-controller-manager":
		u.plane.StartComponent("kube-controller-manager")
	case "stop an etcd member":
		u.members--
		u.plane.StopMember(u.members)
		if u.members > 1 {
			u.await("etcdctl endpoint health") // it may have been the leader
		}
	case "stop the Deployment controller":
		u.plane.StartComponent("kube-controller-manager", "--leader-elect=false", "--controllers=*,-deployment")
	case "start the Deployment controller":
		u.plane.StartComponent("kube-controller-manager", "--leader-elect=false")
	case "start kube-scheduler":
		u.plane.StartComponent("kube-scheduler", "--leader-elect=false")
	case "run only the leader":
		u.await(`id=$(etcdctl endpoint status | cut -d, -f2) && unset ETCDCTL_ENDPOINTS &&
			etcdctl --endpoints=127.0.0.1:23791,127.0.0.1:23792,127.0.0.1:23793 move-leader $id`)
		u.plane.StopMember(1)
		u.plane.StopMember(2)
	case "run only the other members":
		u.plane.StopMember(0)
		u.plane.StartMember(1)
		u.plane.StartMember(2)
		u.await("ETCDCTL_ENDPOINTS=127.0.0.1:23792 etcdctl endpoint health")
	case "start the old leader":
		u.plane.StartMember(0)
	default:
		u.t.Errorf("unknown action %q", action)
	}
}
