// Package envtest keeps the released import path of the kube-apiserver and etcd stand-ins in internal/envtest.
package envtest

import (
	"github.com/spf13/cobra"

	"kuberow/internal/envtest"
)

// Controllers is [envtest.Controllers].
const Controllers = envtest.Controllers

// APIServer calls [envtest.APIServer].
func APIServer(args []string) *cobra.Command { return envtest.APIServer(args) }

// Directory calls [envtest.Directory].
func Directory() (string, error) { return envtest.Directory() }

// StandsIn calls [envtest.StandsIn].
func StandsIn(called string) bool { return envtest.StandsIn(called) }

// Keep is [envtest.Keep].
const Keep = envtest.Keep

// Etcd calls [envtest.Etcd].
func Etcd(args []string) *cobra.Command { return envtest.Etcd(args) }
