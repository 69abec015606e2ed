package server

import (
	"context"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

func TestOnlyDefiniteRefusalsOfKnownUsersAreRows(t *testing.T) {
	t.Parallel()
	m := startMonitored(t)
	config, err := clientcmd.BuildConfigFromFlags("", m.Kubeconfig())
	must(t, err)
	stranger := rest.AnonymousClientConfig(config)
	for _, token := range []string{"", "wrong"} {
		stranger.BearerToken = token
		maps := kubernetes.NewForConfigOrDie(stranger).CoreV1().ConfigMaps("default")
		if maps.Delete(t.Context(), "unknown", metav1.DeleteOptions{}) == nil {
			t.Fatal("a stranger may delete")
		}
	}
	m.exec(`INSERT INTO fault_rule (name, verb, action) VALUES ('applied', 'create', 'lose'), ('failed', 'create', 'fail')`)
	for _, name := range []string{"applied", "failed", "Invalid", "applied"} {
		if _, err := m.create(name); err == nil {
			t.Fatalf("%s was created", name)
		}
	}
	m.want(`SELECT concat_ws(' ', verb, name, code, count) FROM refused_write WHERE resource = 'configmaps'
		AND user NOT GLOB 'system:serviceaccount:*' AND namespace = 'default' ORDER BY id`,
		"create * 500 1", "create Invalid 422 1", "create applied 409 1")
}

func TestAnOperatorsRefusalJoinsTheCommandThatItSaw(t *testing.T) {
	t.Parallel()
	t.Run("as an event", func(t *testing.T) { refuseAChild(t, true) })
	t.Run("in the initial list", func(t *testing.T) { refuseAChild(t, false) })
}

func refuseAChild(t *testing.T, asEvent bool) {
	m := startMonitored(t)
	options := metav1.ListOptions{FieldSelector: "metadata.name=owner"}
	if asEvent {
		options.ResourceVersion = strconv.FormatInt(m.Store().Revision(), 10)
	}
	owner, err := m.create("owner")
	must(t, err)
	watch, err := m.maps.Watch(t.Context(), options)
	must(t, err)
	defer watch.Stop()
	<-watch.ResultChan()
	child := &corev1.Service{ObjectMeta: metav1.ObjectMeta{GenerateName: "child-", OwnerReferences: []metav1.OwnerReference{
		*metav1.NewControllerRef(owner, corev1.SchemeGroupVersion.WithKind("ConfigMap")),
	}}}
	for range 3 {
		if _, err := m.admin.CoreV1().Services("default").Create(t.Context(), child, metav1.CreateOptions{}); err == nil {
			t.Fatal("a Service without ports was created")
		}
	}
	const open = `SELECT concat_ws(' ', object, count, origin) FROM open_refusals WHERE object GLOB 'services/*'`
	m.want(open, "services/default/child-* 3 "+owner.ResourceVersion)
	must(t, m.maps.Delete(t.Context(), "owner", metav1.DeleteOptions{}))
	m.want(open)
}

// BenchmarkWritesBesideRefusals reports how much longer one client's writes take if another's flood is recorded.
// The reference is the same flood as dry runs, which get no row.
func BenchmarkWritesBesideRefusals(b *testing.B) {
	config := testConfig(b.TempDir())
	config.UnsafeNoFsync = false
	cluster, err := Start(b.Context(), config)
	if err != nil {
		b.Fatal(err)
	}
	defer func() { _ = cluster.Stop() }()
	client, err := clientcmd.BuildConfigFromFlags("", cluster.Kubeconfig())
	if err != nil {
		b.Fatal(err)
	}
	client.QPS = -1
	maps := kubernetes.NewForConfigOrDie(client).CoreV1().ConfigMaps("default")
	names := 0
	write := func(dryRun []string) time.Duration {
		ctx, stop := context.WithCancel(b.Context())
		var flood sync.WaitGroup
		defer flood.Wait()
		defer stop()
		flood.Go(func() {
			for i := 0; ctx.Err() == nil; i++ {
				invalid := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("Invalid", i)}}
				_, _ = maps.Create(ctx, invalid, metav1.CreateOptions{DryRun: dryRun})
			}
		})
		start := time.Now()
		for range 500 {
			names++
			valid := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("c", names)}}
			if _, err := maps.Create(b.Context(), valid, metav1.CreateOptions{}); err != nil {
				b.Fatal(err)
			}
		}
		return time.Since(start)
	}
	var recorded, reference time.Duration
	for b.Loop() {
		recorded += write(nil)
		reference += write([]string{metav1.DryRunAll})
	}
	b.ReportMetric(float64(recorded)/float64(reference), "x-reference")
}
