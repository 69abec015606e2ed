package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"sync"
	"syscall"
	"time"
)

var errFailed = errors.New("some tests did not pass")

type options struct {
	kuberow, tests, kubectl, tools, source string
	runtime, suite, focus                  string
	nodeTools, upstream, results           string
	workers                                int
	timeout                                time.Duration
	serveFlags                             []string
}

func (o options) docker() bool { return o.runtime == "docker" }

func (o options) gateway() bool   { return o.suite == "gateway" }
func (o options) kubelet() bool   { return o.runtime == "kubelet" }
func (o options) simulated() bool { return o.runtime == "simulated" }

func main() {
	if len(os.Args) > 1 && isServer(os.Args[1]) {
		serve(os.Args[1:])
		return
	}
	if err := run(parseFlags()); err != nil {
		fmt.Fprintln(os.Stderr, "conformance:", err)
		if errors.Is(err, errFailed) {
			os.Exit(1)
		}
		os.Exit(2)
	}
}

func parseFlags() options {
	var o options
	flag.StringVar(&o.kuberow, "kuberow", "bin/kuberow", "the binary to test")
	flag.StringVar(&o.tests, "tests", "bin/e2e.test", "upstream's tests")
	flag.StringVar(&o.kubectl, "kubectl", "kubectl", "the kubectl that tests use")
	flag.StringVar(&o.tools, "tools", "bin/e2e", "directory of ginkgo, the registry and the programs for its images")
	flag.StringVar(&o.source, "source", "", "directory of the k8s.io/kubernetes module, for the images")
	flag.StringVar(&o.runtime, "runtime", "simulated", "container runtime: simulated, docker or kubelet")
	flag.StringVar(&o.nodeTools, "node-tools", "bin", "directory of kubeadm, kubelet and coredns")
	flag.StringVar(&o.upstream, "upstream", "", "directory of upstream's control plane, to test instead of kuberow")
	flag.StringVar(&o.results, "results", "", "file that receives each test's result")
	flag.StringVar(&o.suite, "suite", "conformance", "one of conformance, extended, networkpolicy, gateway or sample")
	flag.StringVar(&o.focus, "focus", "", "run only the suite's tests that match this regular expression")
	flag.IntVar(&o.workers, "workers", 12, "number of tests that run in parallel")
	flag.DurationVar(&o.timeout, "timeout", 10*time.Minute, "timeout for each test")
	flag.Parse()
	o.serveFlags = flag.Args()
	return o
}

func run(o options) error {
	if !o.simulated() && !o.docker() && !o.kubelet() {
		return fmt.Errorf("unknown runtime %q: use simulated, docker or kubelet", o.runtime)
	}
	if o.upstream != "" && !o.kubelet() {
		return errors.New("upstream's control plane needs RUNTIME=kubelet")
	}
	if o.workers < 1 {
		return errors.New("-workers must be at least 1")
	}
	if err := isolate(o); err != nil {
		return err
	}
	names, err := selectTests(o)
	if err != nil {
		return err
	}
	if _, err := os.Stat(filepath.Dir(o.results)); err != nil { // report a wrong path now, not after an hour
		return err
	}
	dir, err := os.MkdirTemp("", "conformance-")
	if err != nil {
		return err
	}
	fmt.Printf("Running %d tests on %s pods. Logs and reports are in %s.\n", len(names), o.runtime, dir)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	report := &report{dir: filepath.Join(dir, "results"), names: names, results: map[string]result{}}
	if err := runSuite(ctx, o, dir, report); err != nil || !report.allPassed() {
		fmt.Println("Logs and reports are in", dir)
		return err
	}
	return os.RemoveAll(dir)
}

func runSuite(ctx context.Context, o options, dir string, report *report) error {
	if err := os.Mkdir(report.dir, 0o755); err != nil {
		return err
	}
	if o.docker() {
		stop, err := startRegistry(ctx, o, dir)
		if err != nil {
			return err
		}
		defer stop()
		defer saveEngineLog(dir)
		report.causes = findCauses(ctx)
	}
	if o.kubelet() {
		causes, err := testbedCauses(ctx)
		if err := errors.Join(err, useRegistry(dir, "registry.k8s.io")); err != nil { // which the test bed mirrors
			return err
		}
		report.causes = causes
	}
	groups := groupTests(o, report.names)
	errs := make([]error, len(groups))
	var running sync.WaitGroup
	for i, g := range groups {
		c := &cluster{options: o, dir: filepath.Join(dir, g.name)}
		running.Go(func() { errs[i] = c.test(ctx, g, report.dir) })
	}
	done := make(chan struct{})
	go func() { running.Wait(); close(done) }()
	err := report.follow(done)
	return errors.Join(err, errors.Join(errs...), report.save(o.results), report.summarize(os.Stdout))
}
