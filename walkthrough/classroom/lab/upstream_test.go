//go:build linux && nodes

package lab

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"

	"kuberow/internal/base/freeport"
	"kuberow/test/upstreamtest"
	"kuberow/walkthrough/classroom/play"
)

var nodeTools = flag.String("node-tools", "", "the directory with etcd and upstream's control plane")

const (
	// No provisioner runs, so the default class has one prepared volume.
	upstreamStorage = `
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: standard, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}
provisioner: kubernetes.io/no-provisioner
---
apiVersion: v1
kind: PersistentVolume
metadata: {name: prepared}
spec: {storageClassName: standard, capacity: {storage: 9Gi}, accessModes: [ReadWriteOnce], hostPath: {path: /srv}}
`
	upstreamNode = `---
apiVersion: v1
kind: Node
metadata: {name: %[1]s, labels: {kubernetes.io/hostname: %[1]s}}
status: {capacity: {cpu: 8, memory: 16Gi, pods: 110}}
`
	pollInterval = 300 * time.Millisecond
)

// upstream is upstream's control plane on loopback. It has no kubelets: the test marks scheduled pods as ready.
type upstream struct {
	t          *testing.T
	desk       *play.Desk // provides kubectl and the student's folder
	kubeconfig string
	client     *kubernetes.Clientset
}

func startUpstream(t *testing.T, d *play.Desk) *upstream {
	ports := unusedPorts(t, 3)
	plane := upstreamtest.Start(t, upstreamtest.Config{
		Tools:    *nodeTools,
		Members:  []upstreamtest.Member{{ClientPort: ports[0], PeerPort: ports[1]}},
		APIPort:  ports[2],
		APIFlags: []string{"--authorization-mode=RBAC", "--disable-admission-plugins=TaintNodesByCondition"},
	})
	plane.StartComponent("kube-scheduler", "--leader-elect=false")
	plane.StartComponent("kube-controller-manager", "--leader-elect=false", "--controllers=*,-nodelifecycle")

	u := &upstream{t: t, desk: d, kubeconfig: plane.Kubeconfig, client: plane.Client}
	objects := upstreamStorage
	for _, name := range []string{"node-1", "node-2", "node-3"} {
		objects += fmt.Sprintf(upstreamNode, name)
	}
	must(t, d.WriteFile("cluster.yaml", objects))
	u.run("kubectl create -f cluster.yaml")
	var kubelet sync.WaitGroup
	kubelet.Go(func() { wait.UntilWithContext(t.Context(), u.syncPods, pollInterval) })
	t.Cleanup(kubelet.Wait)
	return u
}

func unusedPorts(t *testing.T, count int) (ports []int) {
	for range count {
		port, err := freeport.Reserve(t.Context())
		must(t, err)
		ports = append(ports, port)
	}
	return ports
}

// syncPods ignores errors, because it runs again.
func (u *upstream) syncPods(ctx context.Context) {
	pods, err := u.client.CoreV1().Pods("").List(ctx, metav1.ListOptions{FieldSelector: "spec.nodeName!="})
	if err != nil {
		return
	}
	for _, pod := range pods.Items {
		client := u.client.CoreV1().Pods(pod.Namespace)
		if pod.DeletionTimestamp != nil {
			_ = client.Delete(ctx, pod.Name, *metav1.NewDeleteOptions(0))
		} else if pod.Status.Phase == corev1.PodPending {
			pod.Status.Phase = corev1.PodRunning
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
			_, _ = client.UpdateStatus(ctx, &pod, metav1.UpdateOptions{})
		}
	}
}

func (u *upstream) try(line string) (string, error) {
	line = strings.Replace(line, "kubectl", "kubectl --kubeconfig='"+u.kubeconfig+"'", 1)
	output, status, err := u.desk.Type(u.t.Context(), line)
	if err == nil && status != 0 {
		err = fmt.Errorf("%s\n%s", line, output)
	}
	return output, err
}

func (u *upstream) run(line string) string {
	u.awaitDeployments(false) // so that each change becomes a revision
	output, err := u.try(line)
	must(u.t, err)
	return output
}

func (u *upstream) eventually(line string) {
	u.await(10*pollInterval, func() error {
		_, err := u.try(line)
		return err
	})
}

func (u *upstream) await(interval time.Duration, check func() error) {
	var last error
	err := wait.PollUntilContextTimeout(u.t.Context(), interval, 3*time.Minute, true, func(context.Context) (bool, error) {
		last = check()
		return last == nil, nil
	})
	if err != nil {
		u.t.Fatalf("%v: %v", err, last)
	}
}

// awaitDeployments waits until the controller has seen every Deployment, and optionally until they are rolled out.
func (u *upstream) awaitDeployments(rolledOut bool) {
	u.await(pollInterval, func() error {
		list, err := u.client.AppsV1().Deployments("").List(u.t.Context(), metav1.ListOptions{})
		if err != nil {
			return err
		}
		for _, d := range list.Items {
			want := *d.Spec.Replicas
			complete := d.Status.Replicas == want && d.Status.UpdatedReplicas == want && d.Status.ReadyReplicas == want
			if d.Status.ObservedGeneration < d.Generation || rolledOut && !complete {
				return fmt.Errorf("the Deployment %s has the status %+v", d.Name, d.Status)
			}
		}
		return nil
	})
}
