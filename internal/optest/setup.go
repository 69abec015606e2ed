package optest

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync/atomic"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apiserver/pkg/authentication/serviceaccount"
	"k8s.io/cli-runtime/pkg/resource"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/discovery/cached/memory"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/restmapper"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/internal/base/program"
	"kuberow/internal/optest/endstate"
	"kuberow/internal/server"
)

const (
	ownAgent  = "kuberow-test" // the User-Agent of this package's requests
	adminUser = "admin"        // in the cluster's kubeconfig
)

// template is a stopped cluster with the setup applied, and what each run adds to its copy.
type template struct {
	dir      string // holds the cluster, and each run's directory
	bin      string // has kuberow as kubectl and as kuberow
	revision int64  // the last one of the setup

	tooNew versionFindings // of --oldest-version

	setupVersions atomic.Pointer[[]*endstate.Version] // read once, because a large CRD is slow to decode

	user, token, namespace string // the operator's

	webhooks  []manifest // the objects that call the operator, whose address differs between runs
	cert, key []byte     // of the operator's webhook server
}

// A manifest is an object from the user's files.
type manifest struct {
	*unstructured.Unstructured
	source   string
	resource schema.GroupVersionResource // set once it has been resolved
}

func prepare(ctx context.Context, dir string, o Options) (*template, error) {
	t := &template{dir: dir, user: "operator", token: rand.Text(), namespace: metav1.NamespaceDefault}
	t.tooNew.oldest = o.OldestVersion
	setup, err := readManifests("--setup", o.Setup)
	if err != nil {
		return nil, err
	}
	rbac, err := readManifests("--rbac", o.RBAC)
	if err == nil {
		rbac, err = t.authorize(rbac)
	}
	if err != nil {
		return nil, err
	}
	groups := "system:authenticated"
	if namespace, _, err := serviceaccount.SplitUsername(t.user); err == nil {
		groups += ",system:serviceaccounts,system:serviceaccounts:" + namespace
	}
	tokens := fmt.Appendf(nil, "%s,%q,operator,%q\n", t.token, t.user, groups)
	if err := os.WriteFile(filepath.Join(dir, "tokens.csv"), tokens, 0o600); err != nil {
		return nil, err
	}
	self, err := os.Executable()
	if err == nil {
		t.bin, err = program.Install(self, filepath.Join(dir, "bin"), "kubectl", "kuberow")
	}
	if err != nil {
		return nil, err
	}
	config := t.config(filepath.Join(dir, "template"))
	return t, withCluster(ctx, config, func(c *server.Cluster, admin *rest.Config) error {
		if err := t.apply(ctx, admin, slices.Concat(setup, rbac)); err != nil {
			return err
		}
		err := c.Settled(ctx, c.Store().Revision())
		t.revision = c.Store().Revision()
		return err
	})
}

func (t *template) config(dataDir string) server.Config {
	c := server.DefaultConfig()
	c.DataDir = dataDir
	c.SecurePort = 0
	c.UnsafeNoFsync = true
	c.Logger = slog.New(slog.DiscardHandler)
	c.ContainerRuntime = "simulated"
	c.PodSimulation = server.SimulateReady
	c.Controllers = append(c.Controllers, "-host-ports") // runs would compete for the ports
	c.NoProbeDelay = true
	t.tooNew.collectFrom(&c)
	c.RequestTimeout = time.Hour // the script's writes wait for their turn
	c.TokenAuthFile = filepath.Join(t.dir, "tokens.csv")
	return c
}

// withCluster runs a cluster for the duration of use.
func withCluster(ctx context.Context, config server.Config, use func(*server.Cluster, *rest.Config) error) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	return server.Run(ctx, config, func(c *server.Cluster) error {
		defer stop()
		admin, err := clientcmd.BuildConfigFromFlags("", c.Kubeconfig())
		if err != nil {
			return err
		}
		admin.UserAgent = ownAgent
		admin.QPS = -1
		admin.WarningHandler = rest.NoWarnings{}
		return use(c, admin)
	})
}

func readManifests(flag string, paths []string) (all []manifest, err error) {
	for _, path := range paths {
		if _, err := os.Stat(path); err != nil { // the builder would download a URL
			return nil, fmt.Errorf("%s: %w", flag, err)
		}
		files := resource.FilenameOptions{Filenames: []string{path}}
		if _, err := os.Stat(filepath.Join(path, "kustomization.yaml")); err == nil {
			files = resource.FilenameOptions{Kustomize: path}
		}
		infos, err := resource.NewLocalBuilder().Unstructured().FilenameParam(false, &files).Flatten().Do().Infos()
		if err != nil {
			return nil, fmt.Errorf("%s: %w", flag, err)
		}
		if len(infos) == 0 {
			return nil, fmt.Errorf("%s: %s has no objects", flag, path)
		}
		for _, info := range infos {
			all = append(all, manifest{Unstructured: info.Object.(*unstructured.Unstructured), source: info.Source})
		}
	}
	return all, nil
}

// authorize makes the operator the first service account or user that the objects bind. If they bind none, it adds a
// binding for each role, or for cluster-admin if there are no objects.
func (t *template) authorize(objects []manifest) ([]manifest, error) {
	var bindings []manifest
	bound := false
	for _, m := range objects {
		if m.GetKind() == "Role" || m.GetKind() == "ClusterRole" {
			bindings = append(bindings, t.binding(m.GetKind(), m.GetNamespace(), m.GetName()))
		}
		var b rbacv1.RoleBinding
		_ = runtime.DefaultUnstructuredConverter.FromUnstructured(m.Object, &b) // the server rejects a malformed one
		for _, s := range b.Subjects {
			if bound || s.Kind == rbacv1.GroupKind {
				continue
			}
			t.user = s.Name
			bound = true
			if s.Kind == rbacv1.ServiceAccountKind {
				t.namespace = cmp.Or(s.Namespace, b.Namespace, t.namespace)
				t.user = serviceaccount.MakeUsername(t.namespace, s.Name)
			}
		}
	}
	switch {
	case len(objects) == 0:
		return []manifest{t.binding("ClusterRole", "", "cluster-admin")}, nil
	case t.user == adminUser:
		return nil, fmt.Errorf("--rbac binds the user %s, who runs the script; choose another name", adminUser)
	case bound:
		for _, m := range objects {
			m.SetNamespace(cmp.Or(m.GetNamespace(), t.namespace)) // as kustomize would; apply clears it if need be
		}
		return objects, nil
	case len(bindings) == 0:
		return nil, fmt.Errorf("--rbac: %s has no Role, ClusterRole or binding", objects[0].source)
	}
	return append(objects, bindings...), nil
}

func (t *template) binding(kind, namespace, role string) manifest {
	return manifest{source: "--rbac", Unstructured: &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": rbacv1.SchemeGroupVersion.String(), "kind": kind + "Binding",
		"metadata": map[string]any{"name": ownAgent + ":" + role, "namespace": namespace},
		"roleRef":  map[string]any{"apiGroup": rbacv1.GroupName, "kind": kind, "name": role},
		"subjects": []any{map[string]any{"kind": rbacv1.UserKind, "name": t.user}},
	}}}
}

// apply creates the objects, CRDs first, and any namespace that they need. It sets the webhooks aside.
func (t *template) apply(ctx context.Context, admin *rest.Config, objects []manifest) error {
	client := dynamic.NewForConfigOrDie(admin)
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(
		memory.NewMemCacheClient(discovery.NewDiscoveryClientForConfigOrDie(admin)))
	isCRD := func(m manifest) bool { return m.GetKind() == "CustomResourceDefinition" }
	first := slices.DeleteFunc(slices.Clone(objects), func(m manifest) bool { return !isCRD(m) })
	for _, m := range append(first, slices.DeleteFunc(objects, isCRD)...) {
		err := m.resolve(ctx, mapper)
		hooked := len(webhookClients(m.Object)) > 0
		if err == nil && hooked {
			t.webhooks = append(t.webhooks, m)
		}
		if err == nil && (!hooked || isCRD(m)) {
			err = m.apply(ctx, client)
		}
		if err != nil {
			return fmt.Errorf("apply %s %s from %s: %w", m.GetKind(), m.GetName(), m.source, err)
		}
	}
	return t.issueCertificate()
}

// resolve finds the object's resource. A new CRD takes a moment to be served.
func (m *manifest) resolve(ctx context.Context, mapper meta.ResettableRESTMapper) (err error) {
	kind := m.GroupVersionKind()
	var mapping *meta.RESTMapping
	_ = wait.PollUntilContextTimeout(ctx, pause, 10*time.Second, true, func(context.Context) (bool, error) {
		if mapping, err = mapper.RESTMapping(kind.GroupKind(), kind.Version); err != nil {
			mapper.Reset()
		}
		return err == nil, nil
	})
	if err != nil {
		return err
	}
	m.resource = mapping.Resource
	m.SetNamespace(cmp.Or(m.GetNamespace(), metav1.NamespaceDefault))
	if mapping.Scope.Name() == meta.RESTScopeNameRoot {
		m.SetNamespace("")
	}
	return nil
}

func (m manifest) apply(ctx context.Context, client dynamic.Interface) error {
	if m.GetNamespace() != "" {
		namespace := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace"}}
		namespace.SetName(m.GetNamespace())
		_, err := client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}).
			Create(ctx, namespace, metav1.CreateOptions{})
		if err != nil && !apierrors.IsAlreadyExists(err) {
			return err
		}
	}
	_, err := client.Resource(m.resource).Namespace(m.GetNamespace()).
		Apply(ctx, m.GetName(), m.Unstructured, metav1.ApplyOptions{FieldManager: ownAgent, Force: true})
	return err
}
