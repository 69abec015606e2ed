package cli

import "strings"

// minikubeAdvice says what to do instead of each command that tutorials for minikube use. docs/docker.md has more.
var minikubeAdvice = map[string]string{
	"addons":     "Ingress, metrics, DNS and storage are built in",
	"dashboard":  "run kuberow ui",
	"delete":     "stop the server, run kuberow down --volumes if it used Docker, and delete .kuberow",
	"docker-env": "skip it, because pods on Docker use your engine's images",
	"image":      "use docker build or docker load, because pods on Docker use your engine's images",
	"ip":         "use 127.0.0.1, where node ports and Ingresses are open",
	"logs":       "read the output of kuberow serve",
	"mount":      "use a hostPath volume, which has your files on Docker with --separate-nodes=false",
	"profile":    "give each cluster its own --data-dir",
	"service":    "run kuberow url service/NAME",
	"start":      "run kuberow serve, and continue in a second terminal",
	"status":     "run kuberow kubectl get nodes",
	"tunnel":     "skip it, because load balancers are open on 127.0.0.1; kuberow url service/NAME prints the address",
}

// foreignCommand returns an error with advice if args, which are unknown to kuberow, are kubectl's or minikube's.
func foreignCommand(args []string) error {
	if len(args) > 2 && (args[0] == "-p" || args[0] == "--profile") {
		args = args[2:]
	}
	advice := minikubeAdvice[args[0]]
	// Both programs have delete and logs, but only kubectl's need an object.
	onlyMinikube := advice != "" && (len(args) == 1 || len(args) == 2 && args[1] == "--all")
	switch {
	case !onlyMinikube && ofKubectl(args[0]):
		return Usage("%s is a kubectl command; run kuberow kubectl %s", args[0], strings.Join(args, " "))
	case advice != "":
		return Usage("%s is a minikube command; %s\nFor the others, see kuberow docs minikube", args[0], advice)
	}
	return nil
}
