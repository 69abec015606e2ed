// Compare runs one workload on kuberow, on kube-apiserver with etcd and on kube-apiserver with kine, and writes the
// results as JSON, Markdown tables and an SVG chart. Run it with make compare.
// test/measure/results/README.md describes the method.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"
)

type options struct {
	sizes     []int // ascending
	systems   []system
	binaries  map[string]*string // by program name
	settings  settings
	out, page string
	render    string
	command   string // repeats the run
	scale     []int  // numbers of nodes, ascending
	steady    time.Duration
}

func main() {
	// The load generator shares its cores with the servers. Unlike GOGC, this setting is not passed on to them.
	debug.SetGCPercent(800)
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	if err != nil && ctx.Err() != nil {
		err = errors.New("interrupted")
	}
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "compare:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, args []string, stdout, progress io.Writer) error {
	o, err := parseOptions(args)
	if err != nil {
		return err
	}
	if o.page != "" { // report a wrong path now, not after ten minutes
		if err := checkPage(o.page); err != nil {
			return err
		}
	}
	if err := os.MkdirAll(o.out, 0o755); err != nil {
		return err
	}
	if o.scale != nil {
		return compareScale(ctx, o, stdout, progress)
	}
	var r *results
	if o.render != "" {
		r, err = readResults(o.render)
	} else if r, err = measureAll(ctx, o, progress); err == nil {
		err = r.write(filepath.Join(o.out, resultsFile))
	}
	if err != nil {
		return err
	}
	if err := writeReport(r, o.out, stdout); err != nil || o.page == "" {
		return err
	}
	return publish(r, o.page)
}

func parseOptions(args []string) (o options, err error) {
	flags := flag.NewFlagSet("compare", flag.ExitOnError)
	sizes := flags.String("sizes", "5000,50000", "numbers of pods, separated by commas")
	systems := flags.String("systems", "", "systems to measure, separated by commas "+
		"(default: kuberow, etcd, kine and, without -scale, each COMMIT that has a binary _COMMIT/kuberow in -bin)")
	kineFsync := flags.Bool("kine-fsync", false, "make kine fsync every commit, which it does not do by default")
	bin := flags.String("bin", "bin", "directory of the binaries")
	o.binaries = map[string]*string{}
	for _, name := range []string{kuberow, apiserver, etcd, kine, controllerManager, scheduler, kwok, kubectl} {
		o.binaries[name] = flags.String(name, "", "path of the "+name+" binary (default: in -bin)")
	}
	flags.IntVar(&o.settings.Rounds, "rounds", 3, "times that each system is measured at each size; not with -scale")
	flags.IntVar(&o.settings.Writes, "writes", 2000, "requests per write test, limited to the number of pods")
	flags.IntVar(&o.settings.Gets, "gets", 10000, "get requests")
	flags.IntVar(&o.settings.Lists, "lists", 15, "requests per list test")
	flags.IntVar(&o.settings.Changes, "changes", 3000, "changes sent to the watchers")
	flags.IntVar(&o.settings.Starts, "starts", 5, "starts per start-up test; 0 skips those tests")
	flags.DurationVar(&o.settings.Idle, "idle", 5*time.Second, "time to wait before measuring idle memory")
	flags.Func("scale", "compare simulated clusters with these numbers of nodes, and only print the results",
		func(list string) (err error) {
			o.scale, err = parseSizes(list)
			return err
		})
	flags.DurationVar(&o.steady, "steady", time.Minute, "with -scale, time to measure once all pods are ready")
	flags.StringVar(&o.out, "out", "bin", "directory for comparison.{json,md,svg} and the servers' temporary data")
	flags.StringVar(&o.page, "page", "", "path of "+manualPage+"; records the result, and updates the manual")
	flags.StringVar(&o.render, "render", "", "render this "+resultsFile+" instead of measuring")
	if err := flags.Parse(args); err != nil {
		return o, err
	}
	if flags.NArg() > 0 {
		return o, fmt.Errorf("unexpected argument %q", flags.Arg(0))
	}
	if s := o.settings; min(s.Rounds, s.Writes, s.Gets, s.Lists, s.Changes) < 1 || s.Starts < 0 || s.Idle < 0 {
		return o, errors.New("-rounds, -writes, -gets, -lists and -changes must be positive, " +
			"and -starts and -idle at least 0")
	}
	scaleAllowed := o.page == "" && o.render == "" && runtime.GOOS == "linux"
	if o.scale != nil && !scaleAllowed {
		return o, errors.New("-scale needs Linux, and cannot be used with -page or -render")
	}
	o.command = makeCommand(args)
	releases := builtReleases(*bin)
	for _, commit := range releases {
		o.binaries[commit] = new(releasePath(*bin, commit))
	}
	for name, path := range o.binaries {
		if *path == "" {
			*path = filepath.Join(*bin, name)
		}
		if *path, err = filepath.Abs(*path); err != nil {
			return o, err
		}
	}
	if o.sizes, err = parseSizes(*sizes); err != nil {
		return o, fmt.Errorf("-sizes: %w", err)
	}
	names := []string{kuberow, etcd, kine}
	if *systems != "" {
		names = strings.Split(*systems, ",")
	} else if o.scale == nil {
		names = append(names, releases...)
	}
	o.systems, err = selectSystems(names, releases, *kineFsync)
	return o, err
}

func parseSizes(list string) ([]int, error) {
	var sizes []int
	for field := range strings.SplitSeq(list, ",") {
		size, err := strconv.Atoi(field)
		if err != nil || size < 1 {
			return nil, fmt.Errorf("%q is not a positive integer", field)
		}
		sizes = append(sizes, size)
	}
	slices.Sort(sizes)
	return slices.Compact(sizes), nil
}
