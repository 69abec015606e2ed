//go:build !linux && !darwin && !windows

package dockerhost

import (
	"errors"
	"net/netip"
)

func routingTable() ([]netip.Prefix, error) { return nil, errors.ErrUnsupported }
