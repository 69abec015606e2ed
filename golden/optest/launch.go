package optest

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/internal/base/clusterenv"
)

// connect writes the operator's kubeconfig, and builds the environment that it shares with the script.
func (r *run) connect(ctx context.Context, admin *rest.Config) error {
	r.admin = admin
	tmp := r.tmp()
	// These describe the pod in which the test itself runs, and the operator would take them for its own.
	r.env = slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "KUBERNETES_") })
	r.env = append(r.env, "PATH="+os.Getenv("PATH")+string(filepath.ListSeparator)+r.bin,
		"TMPDIR="+tmp, "TMP="+tmp, "TEMP="+tmp)
	kubeconfig := clientcmdapi.NewConfig()
	kubeconfig.CurrentContext = "test"
	kubeconfig.Clusters["test"] = &clientcmdapi.Cluster{Server: admin.Host, CertificateAuthorityData: admin.CAData}
	kubeconfig.AuthInfos["test"] = &clientcmdapi.AuthInfo{Token: r.token}
	kubeconfig.Contexts["test"] = &clientcmdapi.Context{Cluster: "test", AuthInfo: "test", Namespace: r.namespace}
	err := errors.Join(os.Mkdir(tmp, 0o700), clientcmd.WriteToFile(*kubeconfig, filepath.Join(r.home, "kubeconfig")))
	// Resource versions must differ between clean runs, or a field that holds one would look stable.
	for i := 0; err == nil && r.isClean() && i < r.fault.nth; i++ {
		lease := &unstructured.Unstructured{}
		lease.SetName(fmt.Sprint(ownAgent, "-", i))
		leases := schema.GroupVersionResource{Group: "coordination.k8s.io", Version: "v1", Resource: "leases"}
		lease.SetGroupVersionKind(leases.GroupVersion().WithKind("Lease"))
		_, err = r.client.Resource(leases).Namespace(metav1.NamespaceSystem).Create(ctx, lease, metav1.CreateOptions{})
	}
	if err != nil {
		return err
	}
	return r.redirectWebhooks(ctx)
}

// environment leads a command to the kubeconfig in dir.
func (r *run) environment(dir string, home *clusterenv.Home) ([]string, error) {
	cluster := clusterenv.Cluster{
		Kubeconfig: filepath.Join(dir, "kubeconfig"), DataDir: dir, CacheDir: filepath.Join(r.home, "cache"),
	}
	return clusterenv.Build(r.env, cluster, home)
}

// withHomeAdvice adds to the output of a command that has failed how its home directory may be the cause.
func (r *run) withHomeAdvice(home *clusterenv.Home, output []string) []string {
	if advice := home.Advice(strings.Join(output, "\n")); advice != "" && r.isClean() {
		return append(output, strings.Split(advice, "\n")...)
	}
	return output
}

// noteWriter turns each write into a note, which parallel runs can print safely. Each run would repeat it.
type noteWriter struct{ test *test }

// Write implements io.Writer.
func (w noteWriter) Write(line []byte) (int, error) {
	if _, repeated := w.test.homeNotes.LoadOrStore(string(line), true); !repeated {
		w.test.note(strings.TrimSpace(string(line)))
	}
	return len(line), nil
}

func (r *run) tmp() string { return filepath.Join(r.home, "tmp") }

func (r *run) log(name string) string { return filepath.Join(r.home, name+".log") }

// startOperator replaces the operator's process. It deletes the locks of the previous one, so that the new one need not
// wait for them to expire.
func (r *run) startOperator(ctx context.Context) (err error) {
	r.stopProbing()
	r.operator.kill()
	r.mu.Lock()
	locks := slices.Collect(maps.Keys(r.locks))
	r.mu.Unlock()
	for _, l := range locks {
		err := r.client.Resource(l.resource).Namespace(l.namespace).Delete(ctx, l.name, metav1.DeleteOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("release the operator's lock %s: %w", l.name, err)
		}
	}
	c, err := r.furnish(ctx)
	if err != nil {
		return err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	clear(r.seen)
	r.rejections.unresolved = nil
	r.up = false
	r.interrupt()
	r.starts++
	if info, err := os.Stat(r.log("operator")); err == nil {
		r.logOffset = info.Size()
	}
	cmd := c.command(r.current.command)
	if c.namespaces == nil {
		r.operatorHome.Wrap(cmd)
	}
	r.operator, err = start(cmd, c.env, r.log("operator"), c.namespaces)
	return err
}
