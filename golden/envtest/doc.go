// Package envtest stands in for the binaries that controller-runtime's envtest starts: kube-apiserver, etcd and kubectl.
//
// Purpose: KUBEBUILDER_ASSETS=$(kuberow envtest) go test ./... runs the suite of any operator, unchanged, on one SQLite file that can be read
// afterwards. Why this shape: a suite starts two processes, and may start either again without the other. So the etcd is kuberow etcd, which owns the
// data directory, and the API server borrows the store from it (loan.go); a genuine kube-apiserver finds an etcd. Both are this binary, which does
// what it is called (package cli).
//
// Hardest part: flags. Projects append their own to those of envtest, for API servers of many versions. What is known has its meaning, what is
// not gets a warning, and nothing stops a suite that would run without it.
//
// What can be lost: after a power cut all of it, as envtest asks for (--unsafe-no-fsync); after kill -9 nothing that was answered.
package envtest
