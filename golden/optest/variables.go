package optest

import (
	"bytes"
	"net/netip"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"

	"kuberow/controllers/kubelet"
)

// This file handles the container's variables that cannot simply be passed on.

// apiVariables replace those of the API server's Service, whose address leads nowhere.
func apiVariables(api netip.AddrPort) []corev1.EnvVar {
	port := strconv.Itoa(int(api.Port()))
	return []corev1.EnvVar{
		{Name: "KUBERNETES_SERVICE_HOST", Value: api.Addr().String()},
		{Name: "KUBERNETES_SERVICE_PORT", Value: port},
		{Name: "KUBERNETES_SERVICE_PORT_HTTPS", Value: port},
		{Name: "KUBERNETES_PORT", Value: "tcp://" + api.String()},
		{Name: "KUBERNETES_PORT_443_TCP", Value: "tcp://" + api.String()},
		{Name: "KUBERNETES_PORT_443_TCP_ADDR", Value: api.Addr().String()},
		{Name: "KUBERNETES_PORT_443_TCP_PORT", Value: port},
		{Name: "KUBERNETES_PORT_443_TCP_PROTO", Value: "tcp"},
	}
}

// isFixed reports whether a variable keeps its value from the run, because it finds the operator or its cluster.
func isFixed(name string) bool {
	return name == "PATH" || name == "KUBECONFIG" || declares(apiVariables(netip.AddrPort{}), name)
}

func declares(variables []corev1.EnvVar, name string) bool {
	return slices.ContainsFunc(variables, func(v corev1.EnvVar) bool { return v.Name == name })
}

// withVariables returns a copy of a pod in which every $(NAME) of these variables expands to the given value.
func withVariables(pod *corev1.Pod, variables []corev1.EnvVar) *corev1.Pod {
	pod = pod.DeepCopy()
	for i, c := range pod.Spec.Containers {
		others := slices.DeleteFunc(c.Env, func(v corev1.EnvVar) bool { return declares(variables, v.Name) })
		pod.Spec.Containers[i].Env = slices.Concat(variables, others)
	}
	return pod
}

var shellName = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_]*$`)

// shellVariables are set by the shell that starts the operator, whatever its environment says.
var shellVariables = []string{"IFS", "OPTIND", "PPID", "PWD"}

// unusualNames returns those that a shell cannot have as variables, such as quarkus.log.level.
func unusualNames(env []kubelet.EnvVar) (names []string) {
	for _, v := range env {
		if !shellName.MatchString(v.Name) {
			names = append(names, v.Name)
		}
	}
	return names
}

// tolerantShell finds a shell that passes unusual names on to its commands. Debian's sh drops them.
var tolerantShell = sync.OnceValues(func() (words []string, found bool) {
	const probe = "kuberow.probe-name=1"
	for _, shell := range [][]string{{"sh"}, {"bash", "--posix"}} {
		cmd := exec.Command(shell[0], slices.Concat(shell[1:], []string{"-c", "env"})...)
		cmd.Env = append(cmd.Environ(), probe)
		if out, err := cmd.Output(); err == nil && bytes.Contains(out, []byte(probe)) {
			return shell, true
		}
	}
	return nil, false
})

// noteVariables names the variables that may not reach the operator.
func (rel *release) noteVariables(config kubelet.ContainerConfig) {
	for _, v := range config.Env {
		ignored := isFixed(v.Name) || slices.Contains(shellVariables, v.Name)
		fromService := strings.HasPrefix(v.Name, "KUBERNETES_") && !declares(config.Container.Env, v.Name)
		if ignored && !fromService {
			rel.notef("The value of %s has no effect.", v.Name)
		}
	}
	names := strings.Join(unusualNames(config.Env), ", ")
	if names == "" {
		return
	}
	shell, found := tolerantShell()
	switch {
	case !found:
		rel.notef("Unless you install bash, the shell may drop these variables: %s.", names)
	case shell[0] != "sh":
		rel.notef("bash starts the operator, because sh drops these variables, as would a script that sh runs: %s.",
			names)
	}
}
