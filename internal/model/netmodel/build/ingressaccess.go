package build

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
)

// The names, after the slash, of the annotations with which well-known controllers restrict access.
var (
	authenticationNames = strings.Fields(`auth-type auth-secret auth-url auth-uri auth-tls-secret basic-auth-secret
		client-ca jwt-key mutual-authentication oauth
		allow_any_authenticated_user allowed_domains allowed_groups allowed_idp_claims allowed_users`)
	allowListNames = strings.Fields(`allow-list allowlist-source-range inbound-cidrs ip_allowlist ip_whitelist whitelist
		whitelist-source-range`)
	denyListNames = strings.Fields(`blacklist blocklist-source-range deny-list denylist-source-range`)
	// These refer to rules that kuberow cannot read, and which may do either.
	referenceNames = strings.Fields(`plugin-config-name plugins policies policy router.middlewares security-groups
		security-group-prefix-lists skipper-filter skipper-predicate skipper-routes`)
)

// accessDirective matches what restricts access in a snippet for nginx or HAProxy.
var accessDirective = regexp.MustCompile(
	`(^|[\s;{}])(allow|deny|reject|auth(_\w+)?|ssl_verify_client|access_by_lua\w*|return\s+40[13])($|[\s;{])`)

// Refusal returns why the proxy rejects all requests for a served Ingress, or "". It enforces no access rules, and
// ignoring one would expose the application.
func Refusal(ing *networkingv1.Ingress) string {
	keys := slices.DeleteFunc(slices.Sorted(maps.Keys(ing.Annotations)), func(key string) bool {
		return !restrictsAccess(key, ing.Annotations[key])
	})
	if len(keys) == 0 {
		return ""
	}
	return "the built-in Ingress controller cannot enforce the access rules in these annotations: " +
		strings.Join(keys, ", ")
}

func restrictsAccess(key, value string) bool {
	isOff := slices.Contains([]string{"", "false", "none", "off"}, strings.TrimSpace(value))
	if isOff || !controllerKey.MatchString(key) {
		return false
	}
	_, name, _ := strings.Cut(key, "/")
	switch {
	case strings.Contains(name, "snippet"):
		return accessDirective.MatchString(value)
	case slices.Contains(allowListNames, name):
		ranges := strings.Fields(strings.ReplaceAll(value, ",", " "))
		return !slices.Contains(ranges, "0.0.0.0/0")
	}
	return slices.Contains(slices.Concat(authenticationNames, denyListNames, referenceNames), name)
}
