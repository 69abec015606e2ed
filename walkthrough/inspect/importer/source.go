package importer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes/scheme"
	_ "k8s.io/client-go/plugin/pkg/client/auth/oidc" // kubectl accepts this auth-provider
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"

	"kuberow/internal/model/importgaps"
	"kuberow/walkthrough/inspect/importer/dump"
)

const (
	pageTimeout  = 2 * time.Minute // of one list request
	listAttempts = 4               // per resource, in the initial import

	contextPrefix = "context " // of the name of a Source
)

// Source is a live cluster. It receives only GET requests.
type Source struct {
	name      string
	namespace string // of the context, for resources that the user may not list in all namespaces
	discovery *discovery.DiscoveryClient
	client    rest.Interface // without a timeout, for watches
}

// NewSource reads a kubeconfig. KUBECONFIG and the default file are used only to look up a named context.
func NewSource(kubeconfig, contextName string) (*Source, error) {
	if kubeconfig == "" && contextName == "" {
		return nil, errors.New("name the source with --kubeconfig or --context")
	}
	rules := clientcmd.NewDefaultClientConfigLoadingRules()
	rules.ExplicitPath = kubeconfig
	rules.MigrationRules = nil
	file, err := rules.Load()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	contextName = cmp.Or(contextName, file.CurrentContext)
	if err := checkContext(file, contextName); err != nil {
		return nil, err
	}
	// Unlike the usual deferred loader, this one never falls back to an in-cluster configuration.
	loader := clientcmd.NewNonInteractiveClientConfig(*file, contextName, &clientcmd.ConfigOverrides{}, rules)
	config, err := loader.ClientConfig()
	if err != nil {
		return nil, fmt.Errorf("context %s: %w", contextName, err)
	}
	config.UserAgent = "kuberow-import"
	config.WarningHandler = rest.NoWarnings{}
	config.QPS = 50
	config.Burst = 300
	s := &Source{name: contextPrefix + contextName, namespace: cmp.Or(file.Contexts[contextName].Namespace, "default")}
	return s, s.connect(config)
}

func checkContext(file *clientcmdapi.Config, name string) error {
	choices := strings.Join(slices.Sorted(maps.Keys(file.Contexts)), ", ")
	switch chosen := file.Contexts[name]; {
	case len(file.Contexts) == 0:
		return errors.New("found no contexts; name the source's kubeconfig with --kubeconfig")
	case name == "":
		return fmt.Errorf("the kubeconfig has no current context; set --context to one of: %s", choices)
	case chosen == nil:
		return fmt.Errorf("the kubeconfig has no context %q; set --context to one of: %s", name, choices)
	case file.Clusters[chosen.Cluster] == nil:
		return fmt.Errorf("context %s: the kubeconfig has no cluster %q", name, chosen.Cluster)
	}
	return nil
}

func (s *Source) connect(config *rest.Config) (err error) {
	if s.discovery, err = discovery.NewDiscoveryClientForConfig(config); err != nil {
		return err
	}
	config.NegotiatedSerializer = scheme.Codecs.WithoutConversion()
	s.client, err = rest.UnversionedRESTClientFor(config)
	return err
}

// feed is one resource of the source, and how far it has been read.
type feed struct {
	gvr        schema.GroupVersionResource
	kind       string
	names      []string // for Filter.Exclude
	namespaced bool
	namespace  string // empty for all
	position   string // the resourceVersion to watch from; empty if a list is needed
	listed     bool   // at least once, which fixes the namespace
	selected   bool   // the namespace is one of the filter's
	denied     bool
}

func (f *feed) String() string { return f.gvr.GroupResource().String() }

// id is the same for feeds that must not both be watched.
func (f *feed) id() string {
	if f.selected {
		return f.String() + " in the namespace " + f.namespace
	}
	return f.String()
}

// scope returns the objects that the feed should have, although it may have been restricted to fewer.
func (f *feed) scope() scope {
	if f.selected {
		return scope{f.groupKind(), f.namespace}
	}
	return scope{f.groupKind(), importgaps.All}
}

func (f *feed) groupKind() schema.GroupKind {
	return schema.GroupKind{Group: f.gvr.Group, Kind: f.kind}
}

// typed sets the type of an object, which the items of a list omit.
func (f *feed) typed(o dump.Object) dump.Object {
	o.APIVersion = f.gvr.GroupVersion().String()
	o.Kind = f.kind
	return o
}

func (s *Source) get(f *feed) *rest.Request {
	root := path.Join("/apis", f.gvr.Group)
	if f.gvr.Group == "" {
		root = "/api"
	}
	return s.client.Get().AbsPath(root, f.gvr.Version).NamespaceIfScoped(f.namespace, f.namespace != "").
		Resource(f.gvr.Resource).SetHeader("Accept", "application/json")
}

// list visits all objects of a feed, and then sets its position. If the first list of all namespaces is forbidden,
// it restricts the feed to the context's namespace.
func (s *Source) list(ctx context.Context, f *feed, visit func(dump.Object) error) error {
	if !f.listed && !f.selected {
		f.namespace = "" // access may have been granted since the last attempt
	}
	for next := ""; ; {
		page, err := s.listPage(ctx, f, next, visit)
		if apierrors.IsForbidden(err) && f.namespaced && f.namespace == "" && !f.listed && next == "" {
			f.namespace = s.namespace
			continue
		}
		if err != nil {
			return err
		}
		if next = page.Continue; next == "" {
			f.position = page.ResourceVersion
			f.listed = true
			return nil
		}
	}
}

func (s *Source) listPage(ctx context.Context, f *feed, next string, visit func(dump.Object) error) (dump.Page, error) {
	ctx, cancel := context.WithTimeout(ctx, pageTimeout)
	defer cancel()
	body, err := s.get(f).Param("limit", "500").Param("continue", next).Stream(ctx)
	if err != nil {
		return dump.Page{}, err
	}
	defer func() { _ = body.Close() }()
	return dump.ReadPage(body, func(o dump.Object) error { return visit(f.typed(o)) })
}

// isRefusal reports whether the source can be reached, but does not list a resource.
func isRefusal(err error) bool {
	return errors.As(err, new(*apierrors.StatusError)) && !apierrors.IsUnauthorized(err) || errors.Is(err, dump.ErrNotAList)
}

func expired(err error) bool { return apierrors.IsResourceExpired(err) || apierrors.IsGone(err) }

func (c *Copy) readSource(ctx context.Context, into *spool) (err error) {
	c.report.progress("Reading %s", c.origin())
	var failedGroups []string
	if c.feeds, failedGroups, err = c.discover(ctx); err != nil {
		return fmt.Errorf("read %s: %w", c.origin(), err)
	}
	c.noteUnserved(failedGroups)
	var names []string
	for _, f := range c.feeds {
		c.plurals[f.groupKind()] = f.gvr.Resource
		names = append(names, f.names...)
	}
	if err := c.options.Filter.check(names); err != nil {
		return err
	}
	c.feeds = c.filtered(c.feeds)
	c.source = c.identify(ctx)
	if c.source.UID == "" {
		c.report.add("A stopped recording cannot be continued", "no namespace can be read to recognize the source by")
	}
	for _, f := range c.feeds {
		switch err := c.readFeed(ctx, f, into); {
		case err == nil:
			c.noteListed(f)
		case apierrors.IsForbidden(err):
			f.denied = true
			c.noteForbidden(f)
		case isRefusal(err):
			c.report.add(unreadable, fmt.Sprintf("%s: %v", f.id(), err))
			c.ledger.set(f.scope(), finding{importgaps.Unreadable, err.Error()})
		default:
			return fmt.Errorf("list %s in %s: %w", f, c.origin(), err)
		}
	}
	return nil
}

// noteUnserved records the built-in kinds that have no feed.
func (c *Copy) noteUnserved(failedGroups []string) {
	for _, r := range builtInKinds().All() {
		s := normalized(builtInKinds(), scope{kindOf(r), importgaps.All})
		switch {
		case r.Prefix == "", slices.ContainsFunc(c.feeds, func(f *feed) bool { return f.groupKind() == s.kind }):
		case slices.Contains(failedGroups, s.kind.Group):
			c.ledger.set(s, finding{importgaps.Unreadable, "the discovery of its API group failed"})
		case r.Name != "endpointslices": // an older cluster has backends without them
			c.ledger.set(s, finding{importgaps.Read, "the source does not serve it"})
		}
	}
}

func (c *Copy) noteListed(f *feed) {
	if f.namespace != "" && !f.selected {
		c.report.add(forbidden, fmt.Sprintf("%s outside the namespace %s", f, f.namespace))
		c.ledger.set(f.scope(), finding{state: importgaps.Forbidden})
	}
	c.ledger.set(scope{f.groupKind(), cmp.Or(f.namespace, importgaps.All)}, wasRead)
}

func (c *Copy) noteForbidden(f *feed) {
	c.report.add(forbidden, f.id())
	c.ledger.set(f.scope(), finding{state: importgaps.Forbidden})
}

// readFeed adds all objects of a feed to the spool, or none.
func (c *Copy) readFeed(ctx context.Context, f *feed, into *spool) error {
	before := len(into.entries)
	for attempt := 1; ; attempt++ {
		err := c.options.Source.list(ctx, f, func(o dump.Object) error { return c.collect(f.String(), o, into) })
		if err == nil {
			return nil
		}
		into.entries = into.entries[:before]
		if attempt == listAttempts || ctx.Err() != nil || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) {
			return err
		}
		c.report.progress("Failed to list %s: %v; retrying", f, err)
		select {
		case <-ctx.Done():
		case <-time.After(minRetry << attempt):
		}
	}
}

// discover returns a feed for each stored resource, in the version that the source prefers.
func (c *Copy) discover(ctx context.Context) (feeds []*feed, failedGroups []string, err error) {
	lists, err := c.options.Source.discovery.ServerPreferredResourcesWithContext(ctx)
	failed, partial := discovery.GroupDiscoveryFailedErrorGroups(err)
	if err != nil && !partial {
		return nil, nil, err
	}
	for version, err := range failed {
		c.report.add(unreadable, fmt.Sprintf("%s: %v", version, err))
		failedGroups = append(failedGroups, version.Group)
	}
	for _, list := range lists {
		version, err := schema.ParseGroupVersion(list.GroupVersion)
		if err != nil {
			return nil, nil, err
		}
		for _, r := range list.APIResources {
			if f := c.newFeed(version, r); f != nil {
				feeds = append(feeds, f)
			}
		}
	}
	slices.SortFunc(feeds, func(a, b *feed) int { return strings.Compare(a.String(), b.String()) })
	return feeds, failedGroups, nil
}

// newFeed returns nil for a resource that has no stored objects of its own.
func (c *Copy) newFeed(version schema.GroupVersion, r metav1.APIResource) *feed {
	f := &feed{gvr: version.WithResource(r.Name), kind: r.Kind, namespaced: r.Namespaced}
	f.names = typeNames(version.Group, r.Name, r.Kind, r.ShortNames)
	switch own := builtInKinds().Get(f.gvr.GroupResource()); {
	case !slices.Contains(r.Verbs, "list"):
	case own != nil && (own.Prefix == "" || own.Hub.GVK.Group != own.Group): // computed, or the second Event API
	case !slices.Contains(r.Verbs, "watch"):
		c.report.add("Left out", f.String()+", which the source computes on request")
	default:
		return f
	}
	return nil
}
