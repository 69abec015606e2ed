// Package gateway links Gateway API's conformance tests, unchanged, into bin/gateway.test. It is a module of its own,
// so that its versions are independent of upstream Kubernetes' tests.
package gateway

import (
	"flag"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
	"sigs.k8s.io/gateway-api/conformance"
	"sigs.k8s.io/gateway-api/conformance/tests"
	"sigs.k8s.io/gateway-api/conformance/utils/suite"
	"sigs.k8s.io/gateway-api/pkg/features"
)

var (
	list     = flag.Bool("list-tests", false, "print the level and name of each test that applies")
	registry = flag.String("registry", "", "address of the registry of stand-in images")

	core     = suite.GatewayHTTPConformanceProfile.CoreFeatures
	extended = sets.New(
		features.SupportGatewayPort8080,
		features.SupportGatewayHTTPListenerIsolation,
		features.SupportHTTPRouteMethodMatching,
		features.SupportHTTPRouteQueryParamMatching,
		features.SupportHTTPRouteDestinationPortMatching,
		features.SupportHTTPRouteParentRefPort,
		features.SupportHTTPRouteNamedRouteRule,
		features.SupportHTTPRouteResponseHeaderModification,
		features.SupportHTTPRouteBackendRequestHeaderModification,
		features.SupportHTTPRouteHostRewrite,
		features.SupportHTTPRoutePathRewrite,
		features.SupportHTTPRoutePathRedirect,
		features.SupportHTTPRoutePortRedirect,
		features.SupportHTTPRouteSchemeRedirect,
		features.SupportHTTPRoute303RedirectStatusCode,
		features.SupportHTTPRoute307RedirectStatusCode,
		features.SupportHTTPRoute308RedirectStatusCode,
		features.SupportHTTPRouteBackendProtocolWebSocket,
		features.SupportHTTPRouteRetryCodes,
		features.SupportHTTPRouteRetryConnectionError,
	)
)

func TestMain(m *testing.M) {
	flag.Parse()
	if !*list {
		os.Exit(m.Run())
	}
	for _, test := range tests.ConformanceTests {
		if core.HasAll(test.Features...) {
			fmt.Println("core", test.ShortName)
		} else if core.Union(extended).HasAll(test.Features...) {
			fmt.Println("extended", test.ShortName)
		}
	}
}

func TestConformance(t *testing.T) {
	if *registry == "" {
		t.Fatal("run make conformance RUNTIME=docker SUITE=gateway, which starts a cluster for these tests")
	}
	options := conformance.DefaultOptions(t)
	options.GatewayClassName = "kuberow"
	options.SupportedFeatures = sets.List(core.Union(extended))
	options.ManifestFS = []fs.FS{standIns{conformance.Manifests}}
	options.CleanupBaseResources = false
	conformance.RunConformanceWithOptions(t, options)
}

// standIns makes the manifests take their images from the top level of the registry.
type standIns struct{ fs.FS }

var repository = regexp.MustCompile(`(?m)^([ -]+image: )\S+/`)

func (s standIns) ReadFile(name string) ([]byte, error) {
	data, err := fs.ReadFile(s.FS, name)
	return repository.ReplaceAll(data, []byte("${1}"+*registry+"/")), err
}
