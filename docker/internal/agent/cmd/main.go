//go:build linux

// This command is the agent that make embeds in kuberow.
package main

import "kuberow/docker/internal/agent/daemon"

func main() { daemon.Main() }
