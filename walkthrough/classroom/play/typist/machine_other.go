//go:build !linux

package typist

import "errors"

func cutOff() error { return errors.New("only Linux has networks for single programs") }
