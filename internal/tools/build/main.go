// Command build builds kuberow with its embedded Docker agents. It needs only Go, so it also works on Windows, and
// the Makefile calls it. Run it in the root of the repository:
//
//	go run ./internal/tools/build
package main

import (
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"

	"kuberow/internal/base/version"
)

// The version that the built-in kubectl prints, and sends in its User-Agent header.
const kubectlVersion = "-X k8s.io/component-base/version.gitVersion=" + version.Kubernetes +
	" -X k8s.io/component-base/version.gitMajor=1" +
	" -X k8s.io/component-base/version.gitMinor=" + version.KubernetesMinor +
	" -X k8s.io/client-go/pkg/version.gitVersion=" + version.Kubernetes +
	" -X k8s.io/client-go/pkg/version.gitCommit="

type options struct {
	output, platform, agents, version string
	onlyAgents                        bool
}

func main() {
	log.SetFlags(0)
	var o options
	flag.StringVar(&o.output, "o", "", "file to write (default bin/kuberow, or bin/kuberow.exe for Windows)")
	flag.StringVar(&o.platform, "platform", runtime.GOOS+"/"+runtime.GOARCH, "OS/ARCH to build for")
	flag.StringVar(&o.agents, "agents", "host",
		`architectures of the Docker engines to build agents for, such as "amd64 arm64"`)
	flag.StringVar(&o.version, "version", "", "version of the build (default from Git)")
	flag.BoolVar(&o.onlyAgents, "only-agents", false, "build the agents and stop")
	flag.Parse()
	if flag.NArg() > 0 {
		log.Fatalf("unexpected argument %q; run with -help for the flags", flag.Arg(0))
	}
	if err := build(o); err != nil {
		log.Fatal(err)
	}
}

func build(o options) error {
	goos, goarch, ok := strings.Cut(o.platform, "/")
	if !ok {
		return fmt.Errorf("-platform %q is not of the form OS/ARCH", o.platform)
	}
	if _, err := os.Stat(embeddedDir); err != nil {
		return fmt.Errorf("run this command in the root of the repository: %w", err)
	}
	if o.output == "" {
		o.output = filepath.Join("bin", "kuberow")
		if goos == "windows" {
			o.output += ".exe"
		}
	}
	_, err := os.Stat(o.output)
	first := err != nil && !o.onlyAgents
	if first {
		log.Printf("building %s; the first build takes several minutes", o.output)
	}
	if err := buildAgents(agentArchs(o.agents, runtime.GOARCH), first); err != nil {
		return err
	}
	if o.onlyAgents {
		return nil
	}
	if o.version == "" {
		o.version = checkout().Version()
	}
	ldflags := "-s -w " + kubectlVersion + " -X kuberow/internal/base/version.build=" + o.version
	return goBuild{
		pkg:    ".",
		output: o.output,
		env:    []string{"GOOS=" + goos, "GOARCH=" + goarch},
		flags:  []string{"-ldflags", ldflags},
		first:  first,
	}.run(os.Stderr)
}

// checkout describes the working tree. It is empty if Git is missing or this is not a clone.
func checkout() version.Source {
	if _, err := os.Stat(".git"); err != nil { // Git would describe an enclosing repository
		return version.Source{}
	}
	git := func(args ...string) string {
		out, _ := exec.Command("git", args...).Output()
		return strings.TrimSpace(string(out))
	}
	return version.Source{
		Commit:   git("rev-parse", "HEAD"),
		Tag:      git("describe", "--tags", "--exact-match", "--match=v[0-9]*"),
		Modified: git("status", "--porcelain", "--untracked-files=no") != "",
	}
}
