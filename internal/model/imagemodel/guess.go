package imagemodel

// GuessKind is what the simulator had to guess about a container.
type GuessKind int

// The kinds of guess.
const (
	// GuessedResponse is a placeholder's response to an HTTP request.
	GuessedResponse GuessKind = iota + 1
	// GuessedOpenPort is a connection that a placeholder accepted, because its container declares that port or none.
	GuessedOpenPort
	// GuessedClosedPort is a connection that was refused, because a placeholder's container declares only other ports.
	GuessedClosedPort
	// GuessedCommand is a command that stopped at a program, flag or file that is not simulated.
	GuessedCommand
	// GuessedProgram is a container whose program did not run.
	GuessedProgram
	// GuessedFiles is a container, hook or download that did not run, and may have written files that others read.
	GuessedFiles
	// GuessedUnknownHost is a name or address that leads nowhere in the cluster, but may exist outside it.
	GuessedUnknownHost

	// The remaining kinds are no guesses, but explain a failure.

	// StatedClosedPort is a connection that a described image refused.
	StatedClosedPort
	// ProxiedError is an error response of the proxy for Ingresses and Gateways. What says where it came from.
	ProxiedError
)

// A Guess is a result that the real container might not have had. What a Description states is
// no guess, and neither is the behavior of a program that the simulator runs.
type Guess struct {
	Kind                             GuessKind
	Namespace, Pod, Container, Image string // of the server, if there is one
	Port                             uint16
	Path                             string // of a GuessedResponse
	Probe                            bool   // the GuessedResponse went to a probe or hook of the kubelet
	AnyPort                          bool   // the GuessedOpenPort is of a container that declares none
	What                             string // the host, or what is not simulated
}
