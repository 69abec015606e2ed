package optest

import (
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"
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

	"kuberow/golden/internal/endstate"
	"kuberow/internal/base/program"
	"kuberow/server"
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

	tooNew   versionFindings // of --oldest-version
	standIns sync.Map        // its keys describe the containers and probes that did not run

	setupVersions atomic.Pointer[[]*endstate.Version] // read once, because a large CRD is slow to decode

	user, token, namespace string // the operator's

	release
	firstPod *corev1.Pod // of the deployed operator
	tokens   sync.Map    // for its projected volumes, by audience
}

// A release is one version of the operator, with its manifests.
type release struct {
	command    string
	objects    []manifest  // that the cluster has a resource for, in the order in which they are applied
	webhooks   []manifest  // those of them that call the operator
	cert, key  []byte      // for the webhooks that are redirected
	deployment *deployment // nil without --deploy
	notes      []string    // about what differs from a real deployment
}

// A manifest is an object from the user's files.
type manifest struct {
	*unstructured.Unstructured
	source   string
	deployed bool                        // it comes from --deploy
	resource schema.GroupVersionResource // set once it has been resolved
}

func (m manifest) String() string { return m.GetKind() + " " + m.GetName() }

func (m manifest) isCRD() bool { return m.GetKind() == "CustomResourceDefinition" }

func prepare(ctx context.Context, dir string, o Options) (*template, error) {
	return prepareFrom(ctx, dir, o, sources{command: o.Operator, setup: o.Setup, deploy: o.Deploy})
}

// sources name a release. Its overrides are applied after the roles.
type sources struct {
	command                  string
	setup, deploy, overrides []string
}

// read returns the objects of a release, and determines the operator's identity.
func (t *template) read(o Options, from sources) ([]manifest, error) {
	setup, err := readManifests("--setup", from.setup)
	if err != nil {
		return nil, err
	}
	overrides, err := readManifests("--old-manifests", from.overrides)
	if err != nil {
		return nil, err
	}
	rbac, err := readManifests("--rbac", o.RBAC)
	if err != nil {
		return nil, err
	}
	var deployed []manifest
	if len(from.deploy) > 0 {
		if deployed, err = t.readDeployment(from.deploy, o.Container, setup); err != nil {
			return nil, err
		}
	}
	rbac, err = t.authorize(rbac)
	return slices.Concat(setup, deployed, rbac, overrides), err
}

func prepareFrom(ctx context.Context, dir string, o Options, from sources) (*template, error) {
	t := &template{dir: dir, user: "operator", token: rand.Text(), namespace: metav1.NamespaceDefault}
	t.command = from.command
	t.tooNew.oldest = o.OldestVersion
	objects, err := t.read(o, from)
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
		if err := t.install(ctx, c, admin, objects); err != nil {
			return err
		}
		t.revision, err = c.Settle(ctx, 0)
		return err
	})
}

func (t *template) config(dataDir string) server.Config {
	c := server.ScratchConfig(dataDir)
	c.PodSimulation = server.SimulateReady
	c.NoProbeDelay = true
	c.StandIn = t.addStandIn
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
		// helm template --output-dir writes a tree.
		files := resource.FilenameOptions{Filenames: []string{path}, Recursive: flag == deployFlag}
		switch {
		case hasFile(path, "kustomization.yaml", "kustomization.yml", "Kustomization"):
			files = resource.FilenameOptions{Kustomize: path}
		case hasFile(path, "Chart.yaml"):
			return nil, fmt.Errorf("%s: %s is a Helm chart; pass the output of helm template --include-crds", flag, path)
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

func hasFile(dir string, names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	})
}

// authorize makes the operator the first service account or user that the objects bind. If they bind none, it adds a
// binding for each role, or for cluster-admin if there are no objects. A deployed operator keeps its own account.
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
			bound = true
			if t.deployment != nil {
				continue
			}
			t.user = s.Name
			if s.Kind == rbacv1.ServiceAccountKind {
				t.namespace = cmp.Or(s.Namespace, b.Namespace, t.namespace)
				t.user = serviceaccount.MakeUsername(t.namespace, s.Name)
			}
		}
	}
	switch {
	case len(objects) == 0 && t.deployment != nil:
		return nil, nil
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

// install creates the objects, CRDs first, and any namespace that they need. The webhooks come last, because nothing
// serves them yet. Those that are redirected are left to each run.
func (t *template) install(ctx context.Context, c *server.Cluster, admin *rest.Config, objects []manifest) (err error) {
	client := dynamic.NewForConfigOrDie(admin)
	mapper := restmapper.NewDeferredDiscoveryRESTMapper(
		memory.NewMemCacheClient(discovery.NewDiscoveryClientForConfigOrDie(admin)))
	crds := slices.DeleteFunc(slices.Clone(objects), func(m manifest) bool { return !m.isCRD() })
	for _, m := range slices.Concat(crds, slices.DeleteFunc(objects, manifest.isCRD)) {
		if m.deployed && !definedBy(crds, m) && unknownTo(mapper, m) {
			t.notef("%s is left out, because the cluster has no such kind in %s.", m, m.GetAPIVersion())
			continue
		}
		if err := m.resolve(ctx, mapper); err != nil {
			return m.failed(err)
		}
		t.objects = append(t.objects, m)
		if m.callsService() {
			t.webhooks = append(t.webhooks, m)
		}
		if m.callsService() && !m.isCRD() || t.deployment.is(m) {
			continue
		}
		if err := m.apply(ctx, client); err != nil {
			return m.failed(err)
		}
	}
	if t.deployment != nil {
		if err := t.installDeployment(ctx, c, admin); err != nil {
			return err
		}
	}
	return t.issueCertificate()
}

func (m manifest) failed(err error) error {
	if meta.IsNoMatchError(err) && !m.deployed {
		err = fmt.Errorf("%w\nAdd its CRD. If these manifests deploy the operator, pass them to --deploy", err)
	}
	return fmt.Errorf("apply %s from %s: %w", m, m.source, err)
}

// definedBy reports whether one of the objects is the CRD of m.
func definedBy(objects []manifest, m manifest) bool {
	return slices.ContainsFunc(objects, func(crd manifest) bool {
		group, _, _ := unstructured.NestedString(crd.Object, "spec", "group")
		kind, _, _ := unstructured.NestedString(crd.Object, "spec", "names", "kind")
		return crd.isCRD() && m.GroupVersionKind().GroupKind() == schema.GroupKind{Group: group, Kind: kind}
	})
}

func unknownTo(mapper meta.RESTMapper, m manifest) bool {
	kind := m.GroupVersionKind()
	_, err := mapper.RESTMapping(kind.GroupKind(), kind.Version)
	return meta.IsNoMatchError(err)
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

func applyAll(ctx context.Context, client dynamic.Interface, objects []manifest) error {
	for _, m := range objects {
		if err := m.apply(ctx, client); err != nil {
			return m.failed(err)
		}
	}
	return nil
}

func (m manifest) apply(ctx context.Context, client dynamic.Interface) error {
	if err := m.createNamespace(ctx, client); err != nil {
		return err
	}
	_, err := client.Resource(m.resource).Namespace(m.GetNamespace()).
		Apply(ctx, m.GetName(), m.Unstructured, metav1.ApplyOptions{FieldManager: ownAgent, Force: true})
	return err
}

func (m manifest) createNamespace(ctx context.Context, client dynamic.Interface) error {
	if m.GetNamespace() == "" {
		return nil
	}
	namespace := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "Namespace"}}
	namespace.SetName(m.GetNamespace())
	_, err := client.Resource(schema.GroupVersionResource{Version: "v1", Resource: "namespaces"}).
		Create(ctx, namespace, metav1.CreateOptions{})
	if apierrors.IsAlreadyExists(err) {
		return nil
	}
	return err
}
