//go:build unix

package main

// A step is a command whose result the manual quotes.
type step struct {
	name, command string
	read          reader
}

// steps has the suites first, because a fix for what they find can change the benchmarks' figures.
var steps = []step{
	{"pods", ".ci/run make pods", readSuite},
	{"docker-20.10", ".ci/run make pods-sample ENGINE=docker-20.10", readSuite},
	{"docker-29", ".ci/run make pods-sample ENGINE=docker-29", readSuite},
	{"rootless-docker-29", ".ci/run make pods-sample ENGINE=rootless-docker-29", readSuite},
	{"rootless-podman", ".ci/run make pods-sample ENGINE=rootless-podman", readSuite},
	{"windows", ".ci/run make test-windows", readSuite},
	{"fault", "make fault", readSuite},
	{"scenarios", "make scenarios", readVerdicts},
	{"crossings", ".ci/run make crossings", readSuite},
	{"operator", "make operator", readSuite},
	{"lessons", "make lessons", readSuite},
	{"drills", "make drills", readSuite},
	{"test-class", ".ci/run make test-class", readSuite},
	{"guest", ".ci/run make guest", readSuite},
	{"gateway", "make conformance RUNTIME=docker SUITE=gateway", readConformance},
	{"simulated", "make conformance", readConformance},
	{"networkpolicy", "make conformance RUNTIME=docker SUITE=networkpolicy", readConformance},
	{"docker", "make conformance RUNTIME=docker", readConformance},
	{"kubelet", "make conformance RUNTIME=kubelet", readConformance},
	{"linear", "make linear", readSuite},

	{"compare", "make compare", readComparison},
	{"scale", "make compare-scale SCALE=500,5000 SYSTEMS=kuberow", readScale},
	{"startup", "make bench-simulated FOCUS=Startup ROUNDS=5", readBenchmark("Startup")},
	{"class", ".ci/run make bench-class", readBenchmark("Class")},
	{"exams", "go test -run '^$' -bench Exam -timeout 1h ./walkthrough/classroom/lab", readSeconds("Exam")},
	{"load", "make load", readLoad},
}
