package main

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"kuberow/test/upstreamtest"
)

// The names of the programs. A system is named after the program that stores its data.
const (
	kuberow   = "kuberow"
	apiserver = "kube-apiserver"
	etcd      = "etcd"
	kine      = "kine"
	kubectl   = "kubectl"
)

// A system is a set of programs that together serve the Kubernetes API.
type system struct {
	name       string
	durability string
	programs   []program // in the order that they start; the last one serves the API
	own        bool      // a build of kuberow
}

// isRelease reports whether s is an earlier kuberow. Such a system and its program are named after their commit.
func (s system) isRelease() bool { return s.own && s.name != kuberow }

func releasePath(bin, commit string) string { return filepath.Join(bin, "_"+commit, kuberow) }

// builtReleases returns the commits that make has built in bin.
func builtReleases(bin string) (commits []string) {
	entries, _ := os.ReadDir(bin) // the other binaries may be elsewhere
	for _, entry := range entries {
		commit, found := strings.CutPrefix(entry.Name(), "_")
		if _, err := os.Stat(releasePath(bin, commit)); found && err == nil {
			commits = append(commits, commit)
		}
	}
	return commits
}

// A program runs in its cluster's directory, and keeps its data in dataDir below that.
type program struct {
	name string
	args func(ports) []string
}

const dataDir = "data"

type ports struct{ api, store, peer string }

func loopback(port string) string { return "127.0.0.1:" + port }

func selectSystems(names, releases []string, kineFsync bool) ([]system, error) {
	all := []system{kuberowSystem(kuberow), etcdSystem(), kineSystem(kineFsync)}
	for _, commit := range releases {
		all = append(all, kuberowSystem(commit))
	}
	for _, name := range names {
		if !slices.ContainsFunc(all, func(s system) bool { return s.name == name }) {
			return nil, fmt.Errorf("-systems: unknown system %q; use kuberow, etcd or kine, "+
				"or build a commit with make bin/_COMMIT/kuberow", name)
		}
		if slices.Contains(releases, name) && !slices.Contains(names, kuberow) {
			return nil, fmt.Errorf("-systems: add kuberow, with which %s is compared", name)
		}
	}
	return slices.DeleteFunc(all, func(s system) bool { return !slices.Contains(names, s.name) }), nil
}

// servingArgs returns the flags that every API server gets.
func servingArgs(p ports) []string {
	return append(upstreamtest.ServingFlags(p.api), "--authorization-mode=Node,RBAC")
}

func apiserverArgs(p ports) []string {
	return append(servingArgs(p), upstreamtest.APIServerFlags("http://"+loopback(p.store))...)
}

func kuberowSystem(name string) system {
	args := func(p ports) []string {
		return append([]string{
			"serve", "--data-dir=" + dataDir, "--nodes=0", "--controllers=-*", "--container-runtime=simulated",
		}, servingArgs(p)...)
	}
	durability := "Waits for fsync before it acknowledges a write: SQLite WAL, `synchronous=FULL` (default)"
	return system{name: name, durability: durability, programs: []program{{name, args}}, own: true}
}

func etcdSystem() system {
	args := func(p ports) []string {
		client := "http://" + loopback(p.store)
		peer := "http://" + loopback(p.peer)
		return append(upstreamtest.EtcdFlags("default", client, peer, "default="+peer), "--data-dir="+dataDir,
			"--unsafe-no-fsync=false") // explicit, so that an environment variable cannot change it
	}
	durability := "Waits for fsync of its write-ahead log before it acknowledges a write (default)"
	return system{name: etcd, durability: durability, programs: []program{{etcd, args}, {apiserver, apiserverArgs}}}
}

func kineSystem(fsync bool) system {
	synchronous := "NORMAL"
	durability := "Does not fsync each commit, so a power failure can lose acknowledged writes: " +
		"SQLite WAL, `synchronous=NORMAL` (default)"
	if fsync {
		synchronous = "FULL"
		durability = "Waits for fsync before it acknowledges a write: SQLite WAL, `synchronous=FULL` (not its default)"
	}
	// These are kine's sqlite.DefaultParams, which it does not add to an explicit endpoint.
	params := "_journal_mode=WAL&_busy_timeout=30000&_synchronous=" + synchronous +
		"&_txlock=immediate&_stmt_cache_size=20&cache=shared"
	args := func(p ports) []string {
		return []string{
			"--endpoint=sqlite://./" + dataDir + "/state.db?" + params,
			"--listen-address=" + loopback(p.store), "--metrics-bind-address=0",
		}
	}
	return system{name: kine, durability: durability, programs: []program{{kine, args}, {apiserver, apiserverArgs}}}
}
