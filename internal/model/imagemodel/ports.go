package imagemodel

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// UnexpectedPort is the reason of the Event with which the simulator reports that a pod's spec does not predict its
// ports. The rule target-port also reads it.
const UnexpectedPort = "UnexpectedPort"

// DefaultPorts returns the ports of a container that runs a known image with its default configuration, or else nil.
func DefaultPorts(c corev1.Container, simulated bool) []uint16 {
	if server, known := Find(c.Image, simulated); known && !isConfigured(c, server) {
		return server.Ports
	}
	return nil
}

// isConfigured reports whether a container may have moved its server to another port.
func isConfigured(c corev1.Container, server Server) bool {
	configures := func(m corev1.VolumeMount) bool {
		return strings.Contains(m.MountPath, "/etc") || strings.Contains(m.MountPath, "conf")
	}
	setsPort := func(v corev1.EnvVar) bool { return v.Name == server.Variable }
	byVariable := server.Variable != "" && (len(c.EnvFrom) > 0 || slices.ContainsFunc(c.Env, setsPort))
	return byVariable || len(c.Command)+len(c.Args) > 0 || slices.ContainsFunc(c.VolumeMounts, configures)
}
