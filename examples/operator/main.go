// Command operator is a small controller-runtime operator for trying kuberow test. For each Site it keeps a ConfigMap
// with the page, a Deployment that serves it, and a Secret with a password if the Site is private.
//
// It is correct unless --bug plants one of the mistakes that reconcile.go marks with BUG.
package main

import (
	"context"
	"errors"
	"flag"
	"log"
	"log/slog"
	"slices"
	"strings"

	"github.com/go-logr/logr"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	metrics "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/webhook"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"
)

var bugs = []string{"crash", "conflict", "lost-response", "stale-read", "missed-event", "hot-loop", "permission"}

func main() {
	bug := flag.String("bug", "", "Mistake to plant: "+strings.Join(bugs, ", "))
	elect := flag.Bool("leader-elect", false, "Act only while holding a Lease")
	port := flag.Int("webhook-port", 0, "Port on which to serve the webhook in webhook.yaml")
	host := flag.String("webhook-host", "127.0.0.1", "Address on which to serve it")
	flag.Parse()
	if *bug != "" && !slices.Contains(bugs, *bug) {
		log.Fatalf("--bug must be one of %s", strings.Join(bugs, ", "))
	}
	if err := run(*bug, *elect, webhook.Options{Host: *host, Port: *port}); err != nil {
		log.Fatal(err)
	}
}

func run(bug string, elect bool, hooks webhook.Options) error {
	ctrl.SetLogger(logr.FromSlogHandler(slog.Default().Handler()))
	scheme.Scheme.AddKnownTypes(groupVersion, &Site{}, &SiteList{})
	metav1.AddToGroupVersion(scheme.Scheme, groupVersion)
	manager, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		Metrics:        metrics.Options{BindAddress: "0"},
		WebhookServer:  webhook.NewServer(hooks),
		LeaderElection: elect, LeaderElectionID: "site-operator", LeaderElectionNamespace: "default",
	})
	if err != nil {
		return err
	}
	if hooks.Port != 0 {
		manager.GetWebhookServer().Register("/default", admission.WithDefaulter(scheme.Scheme, defaulter{}))
	}
	r := &reconciler{Client: manager.GetClient(), live: manager.GetAPIReader(), bug: bug}
	if err := r.watch(manager); err != nil {
		return err
	}
	return manager.Start(ctrl.SetupSignalHandler())
}

// defaulter is a mutating webhook.
type defaulter struct{}

// Default labels a Site, and rejects one without text.
func (defaulter) Default(_ context.Context, site *Site) error {
	if site.Spec.Text == "" {
		return errors.New("a Site needs a text")
	}
	metav1.SetMetaDataLabel(&site.ObjectMeta, "example.com/checked", "true")
	return nil
}
