package cli

import "os/exec"

// detach has nothing to do, because a browser does not share the console.
func detach(*exec.Cmd) {}
