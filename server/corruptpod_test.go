package server_test

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/raftlog"
	"kuberow/server"
	"kuberow/sqlstore"
)

func TestCorruptPodKeepsItsLogAndStopsNoOther(t *testing.T) {
	t.Parallel()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	config := server.DefaultConfig()
	config.DataDir = t.TempDir()
	config.SecurePort = 0
	config.Nodes = 1
	config.ContainerRuntime = "simulated"
	config.UnsafeNoFsync = true
	config.Logger = slog.New(slog.DiscardHandler)

	// runPod starts the server, waits for a new pod's log, and returns the number of stored logs.
	runPod := func(name string) (logs int) {
		c, err := server.Start(t.Context(), config)
		check(err)
		defer func() { check(c.Stop()) }()
		rest, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
		check(err)
		pods := kubernetes.NewForConfigOrDie(rest).CoreV1().Pods("default")
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever,
			Containers:    []corev1.Container{{Name: "c", Image: "busybox", Command: []string{"echo", name}}},
		}}
		check(wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true,
			func(ctx context.Context) (stored bool, err error) {
				_, _ = pods.Create(ctx, pod, metav1.CreateOptions{}) // fails until the service account exists
				err = c.Database().Get(&stored, `SELECT count(*) FROM container_log WHERE pod = ?`, name)
				return stored, err
			}))
		check(c.Database().Get(&logs, `SELECT count(*) FROM container_log`))
		return logs
	}
	runPod("first")

	store, err := sqlstore.Open(t.Context(), sqlstore.Options{Path: filepath.Join(config.DataDir, "cluster.db")})
	check(err)
	node, err := raftlog.Start(t.Context(), store, raftlog.Options{HouseInterval: -1, Logger: config.Logger})
	check(err)
	put := sqlstore.Op{Type: sqlstore.OpPut, Key: "/registry/pods/default/first", Value: []byte("garbage")}
	_, err = node.Propose(t.Context(), &sqlstore.Command{Txn: &sqlstore.Txn{Then: []sqlstore.Op{put}}})
	check(err)
	check(node.Stop())
	check(store.Close())

	if logs := runPod("second"); logs != 2 {
		t.Errorf("%d logs are stored, want 2", logs)
	}
}
