// Command cmd starts a control plane and two workers for the conformance tests, and runs until its input closes.
// Arguments after the flags are passed to kuberow serve.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"

	"kuberow/test/images"
	"kuberow/test/testbed"
)

func main() {
	var config testbed.Config
	flag.StringVar(&config.Dir, "dir", "bin/testbed", "directory for the logs, the data and the kubeconfig")
	flag.StringVar(&config.Kuberow, "kuberow", "bin/kuberow", "the binary to test")
	flag.StringVar(&config.Kubectl, "kubectl", "bin/kubectl-1.38", "the kubectl for the machines")
	flag.StringVar(&config.Tools, "node-tools", "bin", "directory of upstream's programs")
	flag.StringVar(&config.Examples, "examples", "examples", "the repository's examples")
	source := flag.String("source", "", "directory of the k8s.io/kubernetes module")
	programs := flag.String("programs", "bin/e2e", "directory of the executables for the images")
	upstream := flag.String("upstream", "", "directory of a kube-apiserver, controller manager and scheduler to run")
	flag.Parse()
	if err := testbed.Isolate(); err != nil {
		log.Fatal(err)
	}
	config.Etcd = filepath.Join(*programs, "etcd")
	config.Images = append(images.Conformance(*source, *programs), images.CoreDNS(config.Tools))
	if *upstream != "" {
		config.Images = append(config.Images, images.ControlPlane(*upstream)...)
	}
	if err := start(context.Background(), config, *upstream != ""); err != nil {
		log.Fatal(err)
	}
	fmt.Println("testbed: ready in", testbed.Network())
	if _, err := io.Copy(io.Discard, os.Stdin); err != nil {
		log.Fatal(err)
	}
}

func start(ctx context.Context, config testbed.Config, upstream bool) error {
	bed, err := testbed.New(config)
	if err != nil {
		return err
	}
	c := &testbed.Cluster{Bed: bed}
	if upstream {
		err = c.InitUpstream(ctx)
	} else {
		err = c.Serve(ctx, filepath.Join(bed.Dir, "data"), flag.Args()...)
	}
	if err != nil {
		return err
	}
	if err := c.Join(ctx, "w1", "w2"); err != nil {
		return err
	}
	return c.ConnectPods(ctx)
}
