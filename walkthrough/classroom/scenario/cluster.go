package scenario

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path"
	"strings"
	"sync"
	"time"

	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/shellword"
	"kuberow/internal/model/nodeos"
	"kuberow/server"
	"kuberow/simulator/ssh"
	"kuberow/walkthrough/classroom/play"
	"kuberow/walkthrough/classroom/scenario/format"
)

// nodeDir holds the scenario's scripts on the control plane node.
const nodeDir = "/var/lib/scenario"

// cluster is the simulated counterpart of a Killercoda environment.
type cluster struct {
	desk   *play.Desk
	config *rest.Config

	lifetime context.Context // of its consoles
	stop     func()
	consoles sync.WaitGroup
}

// openCluster starts or restarts the cluster in dir, or a temporary one if that is empty.
func openCluster(ctx context.Context, s *format.Scenario, dir string, capacity []string) (*cluster, error) {
	desk, err := play.Open(ctx, play.Options{
		Dir: dir, PodSimulation: server.SimulateFull, SystemPods: true,
		Config: func(c *server.Config) {
			c.Isolated = true
			c.NodeNames = nodeNames(s)
			c.NodeCapacity = capacity
		},
	})
	if err != nil {
		return nil, err
	}
	if play.Hosted(ctx) { // for the class page's Application tab; the ports are those of the student's container
		desk.Cluster().AllowURLs()
	}
	c := &cluster{desk: desk}
	if c.config, err = clientcmd.BuildConfigFromFlags("", desk.Cluster().Kubeconfig()); err != nil {
		return nil, errors.Join(err, desk.Close())
	}
	c.config.UserAgent = "scenario"
	c.lifetime, c.stop = context.WithCancel(context.WithoutCancel(ctx))
	return c, nil
}

func (c *cluster) close() error {
	c.stop()
	c.consoles.Wait()
	return c.desk.Close()
}

// prepare gives a new cluster what scenarios take for granted, and their assets.
func (c *cluster) prepare(ctx context.Context, s *format.Scenario) error {
	client, err := kubernetes.NewForConfig(c.config)
	if err != nil {
		return err
	}
	if !s.HasWorker() {
		patch := []byte(`{"spec":{"taints":null}}`)
		_, err := client.CoreV1().Nodes().Patch(ctx, format.ControlPlane, types.MergePatchType, patch, metav1.PatchOptions{})
		if err != nil {
			return fmt.Errorf("allow pods on the only node: %w", err)
		}
	}
	if err := useLocalPath(ctx, client); err != nil {
		return fmt.Errorf("create the StorageClass local-path: %w", err)
	}
	if _, err := c.exec(ctx, format.ControlPlane, "cat >>/root/.bashrc", []byte(bashrc)); err != nil {
		return fmt.Errorf("write .bashrc: %w", err)
	}
	if err := c.writeHostFiles(ctx, s); err != nil {
		return err
	}
	for _, a := range s.Assets {
		command := writeCommand(a.Path)
		if a.Chmod != "" {
			command += " && chmod " + shellword.Quote(a.Chmod) + " " + shellword.Quote(a.Path)
		}
		if _, err := c.exec(ctx, a.Node, command, a.Data); err != nil {
			return fmt.Errorf("%s: details.assets: copy %s to %s: %w", format.IndexFile, a.Path, a.Node, err)
		}
	}
	return nil
}

// useLocalPath replaces kuberow's StorageClass with Killercoda's.
func useLocalPath(ctx context.Context, client kubernetes.Interface) error {
	classes := client.StorageV1().StorageClasses()
	if err := classes.DeleteCollection(ctx, metav1.DeleteOptions{}, metav1.ListOptions{}); err != nil {
		return err
	}
	_, err := classes.Create(ctx, &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{
			Name: "local-path", Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"},
		},
		Provisioner:       "rancher.io/local-path",
		VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer),
	}, metav1.CreateOptions{})
	return err
}

// exec runs one of kuberow's own commands on a node. It has a time limit, because a script can replace any program.
func (c *cluster) exec(ctx context.Context, node, command string, input []byte) (string, error) {
	ctx, cancel := withLimit(ctx, time.Minute)
	defer cancel()
	var output strings.Builder
	session := nodeos.Session{Command: command, Stdin: bytes.NewReader(input), Stdout: &output, Stderr: &output}
	status, err := ssh.Run(ctx, c.config, node, session)
	if err == nil && status != 0 {
		err = fmt.Errorf("exit status %d: %s", status, lastLines(output.String(), 1))
	}
	return output.String(), err
}

func writeCommand(file string) string {
	return "mkdir -p " + shellword.Quote(path.Dir(file)) + " && cat >" + shellword.Quote(file)
}

// runScript copies a script to the control plane node, and passes it to a command: bash or source.
func (c *cluster) runScript(ctx context.Context, con *console, command string, script *format.Script) outcome {
	file := path.Join(nodeDir, path.Clean("/"+script.File))
	if _, err := c.exec(ctx, format.ControlPlane, writeCommand(file), []byte(script.Source)); err != nil {
		return outcome{err: err}
	}
	return con.run(ctx, command+" "+shellword.Quote(file))
}

// settle gives the controllers time to react. Those of a broken control plane never do, which is not an error here.
func (c *cluster) settle(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	_ = c.desk.Settle(ctx)
}

func withLimit(ctx context.Context, limit time.Duration) (context.Context, func()) {
	return context.WithTimeoutCause(ctx, limit, fmt.Errorf("timed out after %v", limit))
}
