package imagemodel

import "fmt"

// The reasons of the Events with which the simulator reports a port that only its own pod can reach, and the end of
// that. The database has no record of a pod's sockets, apart from these and UnexpectedPort.
const (
	LoopbackOnly    = "LoopbackOnly"
	NotLoopbackOnly = "NotLoopbackOnly"
)

// PortPhrase is how the message of either Event names its port.
func PortPhrase(port uint16) string { return fmt.Sprintf("Port %d/TCP ", port) }
