package build

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/utils/ptr"

	"kuberow/internal/model/netmodel"
)

// MissingClass returns advice if an Ingress names a class that does not exist, and otherwise "".
func MissingClass(ing *networkingv1.Ingress, classes []*networkingv1.IngressClass) string {
	name := ClassOf(ing)
	if name == "" || slices.ContainsFunc(classes, func(c *networkingv1.IngressClass) bool { return c.Name == name }) {
		return ""
	}
	return fmt.Sprintf("there is no IngressClass %q; install its controller, or set spec.ingressClassName to kuberow",
		name)
}

// controllerKey matches the annotations of well-known Ingress controllers. Any other may belong to a tool such as Helm.
var controllerKey = regexp.MustCompile(`(^|\.)(ingress\.(kubernetes|gcp\.kubernetes|cilium)\.io|nginx\.(org|com)|` +
	`konghq\.com|haproxy\.(org|com)|haproxy-ingress\.github\.io|projectcontour\.io|apisix\.apache\.org|` +
	`higress\.io|ingress\.pomerium\.io|zalando\.org|networking\.gke\.io|router\.openshift\.io)/|^kubernetes\.io/ingress\.`)

// IgnoredAnnotations lists the annotations for other controllers that have no effect on a served Ingress.
func IgnoredAnnotations(ing *networkingv1.Ingress) string {
	applied := nginxPatterns(ing) != nil
	return strings.Join(slices.DeleteFunc(slices.Sorted(maps.Keys(ing.Annotations)), func(key string) bool {
		hasEffect := key == "kubernetes.io/ingress.class" || applied && (key == rewriteTarget || key == useRegex)
		return hasEffect || !controllerKey.MatchString(key) || restrictsAccess(key, ing.Annotations[key])
	}), ", ")
}

// The annotations of ingress-nginx that the proxy implements.
const (
	rewriteTarget = "nginx.ingress.kubernetes.io/rewrite-target"
	useRegex      = "nginx.ingress.kubernetes.io/use-regex"
)

var (
	plainTarget    = regexp.MustCompile(`^(/([^$?]|\$\d)*)?$`) // no redirect, query or nginx variable
	groupReference = regexp.MustCompile(`\$(\d)`)
)

// nginxPatterns compiles the paths of an Ingress that ingress-nginx would treat as regular expressions. It returns nil
// for any other Ingress, and if a path or the target is not supported.
func nginxPatterns(ing *networkingv1.Ingress) map[string]*regexp.Regexp {
	target := ing.Annotations[rewriteTarget]
	wantsPatterns := target != "" || ing.Annotations[useRegex] == "true"
	if !wantsPatterns || !plainTarget.MatchString(target) {
		return nil
	}
	patterns := map[string]*regexp.Regexp{}
	for _, rule := range ing.Spec.Rules {
		for _, p := range ptr.Deref(rule.HTTP, networkingv1.HTTPIngressRuleValue{}).Paths {
			pattern, err := regexp.Compile("(?i)^" + p.Path)
			if err != nil {
				return nil
			}
			patterns[p.Path] = pattern
		}
	}
	return patterns
}

// rewriteAsNginx makes a route match a pattern. The target replaces the whole path, unless it equals the route's.
func rewriteAsNginx(route *netmodel.Route, pattern *regexp.Regexp, target string) {
	keep := target == "" || target == route.Path
	template := groupReference.ReplaceAllString(target, "$${$1}")
	route.Pattern = route.Path
	route.Exact = false
	if i := strings.IndexAny(route.Path, `(.[\$?*+{|`); i > 0 {
		route.Path = route.Path[:i]
	}
	route.Rewrite = func(path string) (string, bool) {
		groups := pattern.FindStringSubmatchIndex(path)
		if groups == nil || keep {
			return path, groups != nil
		}
		return string(pattern.ExpandString(nil, template, path, groups)), true
	}
}
