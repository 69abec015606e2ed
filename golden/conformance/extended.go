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
	}, "|"))
)

// extendedTests selects the tests outside conformance that cover the control plane and kubectl.
func extendedTests(all []string) []string {
	return slices.DeleteFunc(matching(all, extendedGroups), extendedExclusions.MatchString)
}
