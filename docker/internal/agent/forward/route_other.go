//go:build !linux

package forward

import (
	"errors"
	"net/netip"
)

// Claim requires Linux.
func Claim(netip.Prefix) error {
	return errors.New("the service proxy runs in a Linux container only")
}
