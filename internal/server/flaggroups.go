package server

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/pflag"
)

// The headings of serve --help.
const (
	generalFlags        = "General"
	nodeFlags           = "Node and controller"
	servingFlags        = "Serving"
	storageFlags        = "Storage"
	networkFlags        = "Network"
	membershipFlags     = "Multi-member"
	authenticationFlags = "Authentication"
	oidcFlags           = "OpenID Connect"
	aggregationFlags    = "Aggregation"
	policyFlags         = "Authorization, admission and audit"
)

const groupAnnotation = "kuberow-group"

// addGroup adds the flags that define declares, and records their heading.
func addGroup(f *pflag.FlagSet, heading string, define func(*pflag.FlagSet)) {
	var group pflag.FlagSet
	define(&group)
	group.VisitAll(func(flag *pflag.Flag) {
		flag.Annotations = map[string][]string{groupAnnotation: {heading}}
		f.AddFlag(flag)
	})
}

// FlagUsages formats the flags under their headings. Flags that Config.AddFlags did not add count as general.
func FlagUsages(f *pflag.FlagSet) string {
	var out strings.Builder
	for _, heading := range []string{
		generalFlags, nodeFlags, servingFlags, storageFlags, networkFlags, membershipFlags,
		authenticationFlags, oidcFlags, aggregationFlags, policyFlags,
	} {
		var group pflag.FlagSet
		f.VisitAll(func(flag *pflag.Flag) {
			if cmp.Or(strings.Join(flag.Annotations[groupAnnotation], ""), generalFlags) == heading {
				group.AddFlag(flag)
			}
		})
		fmt.Fprintf(&out, "\n%s flags:\n%s", heading, group.FlagUsages())
	}
	return out.String()
}
