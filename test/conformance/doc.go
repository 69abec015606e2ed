// Command conformance runs upstream's end-to-end tests on new kuberow clusters and prints the results per SIG. It is a
// nested module, so that kuberow never depends on k8s.io/kubernetes. `make conformance` builds what it needs.
//
// The run has its own network namespace with no route out. Tests run in parallel on one cluster, while those that
// upstream marks [Serial] run one at a time on a second cluster.
//
// With -runtime docker it must run under .ci/isolate, for whose engine it starts a registry of stand-in images. With
// simulated pods it runs the tests in tests.txt, and servers.go runs upstream's webhook servers at their pods'
// addresses. Arguments after -- are passed to kuberow serve.
//
// -suite extended runs five SIGs' tests that are not part of conformance; extended.go lists the exclusions. CI does not
// run it.
//
// -suite gateway runs Gateway API's tests instead, which the nested module gateway links. It needs Docker.
//
// With -runtime kubelet each cluster has two stock workers, on the machines of test/testbed. -upstream then
// replaces kuberow with upstream's control plane, to show which failures the machines cause.
//
// The exit status is 1 if a test did not pass and causes.go finds no cause in the machine, and 2 if the tests could
// not run. Databases, logs and reports are kept unless every test passed.
package main
