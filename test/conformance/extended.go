package main

import (
	"regexp"
	"slices"
	"strings"
)

var (
	extendedGroups = regexp.MustCompile(`^\[sig-(api-machinery|apps|auth|cli|scheduling)\]`)

	extendedExclusions = regexp.MustCompile(strings.Join([]string{
		`\[Conformance\]`,         // the default suite has them
		`\[Feature:|\[Alpha\]`,    // they need an add-on, or a feature gate that is off
		`\[Provider:`,             // they need a cloud provider
		`\[Disruptive\]`,          // they restart machines or components
		`\[Slow\]`,                // each takes minutes
		`\[Flaky\]`,               // they fail upstream too
		`can't be drowned out`,    // they measure throughput under load
		`kubectl kuberc`,          // they test only kubectl
		`in-cluster config`,       // it copies kubectl into a container and runs it
		`NodeAuthenticator`,       // they connect to a kubelet's port
		`AdmissionWebhook`,        // they need a webhook server that restarts
		`Aggregated APIServer`,    // it needs the image of the sample API server
		`Kubectl Port forwarding`, // they need agnhost's port-forward-tester

		// These skip themselves.
		`SSR .* authentication/v1(alpha|beta)1`, // those versions are not served
		`exec through an HTTP proxy`,            // kubectl uses no proxy for a loopback address

		// These meet an entry of docs/differences.md.
		`health handlers should contain`, // it expects upstream's post-start hooks
		`life of a ResourceClaim`,        // quotas do not count devices by DeviceClass
	}, "|"))

	// needsAgnhost matches the tests that need a program of agnhost that is not simulated.
	needsAgnhost = regexp.MustCompile(strings.Join([]string{
		`should log default container`,         // logs-generator
		`when RunAsUser or FsGroup is present`, // mounttest

		// These make a probe of test-webserver fail, but an unknown program passes its probes.
		`StatefulSet .* provide basic identity`,
		`StatefulSet .* adopt matching orphans`,
		`StatefulSet .* predecessor fails`,
		`StatefulSet .* template modifications with PVCs`,
	}, "|"))
)

// extendedTests selects the tests outside conformance that cover the control plane and kubectl.
func extendedTests(o options, all []string) []string {
	return slices.DeleteFunc(matching(all, extendedGroups), func(name string) bool {
		return extendedExclusions.MatchString(name) || o.simulated() && needsAgnhost.MatchString(name)
	})
}
