package docker

import (
	"os"

	"kuberow/docker/internal/agent/daemon"
	"kuberow/docker/internal/agentlink"
)

// A program built without make has no embedded agent, so it runs a copy of itself in the agent's container. That
// program may be a test or any other importer of this package, whose main function knows nothing about agents.
func init() {
	if len(os.Args) > 0 && os.Args[0] == "/"+agentlink.Program {
		daemon.Main()
	}
}
