package imagemodel

// GuessKind is what the simulator had to guess about a container.
type GuessKind int

// The kinds of guess.
const (
	// GuessedResponse is a placeholder's response to a request or, with What, a modelled server's error in its place.
	GuessedResponse GuessKind = iota + 1
	// GuessedOpenPort is a connection that a placeholder accepted, because its container declares that port or none.
	GuessedOpenPort
	// GuessedClosedPort is a connection that was refused, because a placeholder's container declares only other ports.
	// With What, it is a modelled server whose ports are unknown.
	GuessedClosedPort
	// GuessedCommand is a command that stopped at a program, flag or file that is not simulated.
	GuessedCommand
	// GuessedProgram is a container whose program did not run.
	GuessedProgram
	// GuessedFiles is a container, hook or download that did not run, and may have written files that others read.
	GuessedFiles
	// GuessedPeer is the client's side of a response or a connection that is one of these guesses.
	GuessedPeer

	// The next kinds are containers whose exit is unknown. A grader can choose it.

	// GuessedResult is a container of a Job or a test, whose exit code is its result.
	GuessedResult
	// GuessedSetting is a simulated server with a setting that the simulator does not know. It might not start.
	GuessedSetting
	// GuessedEnd is a placeholder in a pod that may be meant to complete, and has no Job.
	GuessedEnd

	// The remaining kinds are no guesses, but explain a failure.

	// StatedClosedPort is a connection that a described image refused.
	StatedClosedPort
	// ProxiedError is an error response of the proxy for Ingresses and Gateways. What says where it came from.
	ProxiedError
	// DescribedProgram is a container in which a described server replaces the image's default command.
	DescribedProgram
	// ReadLog is a container whose log a client has read.
	ReadLog
	// Entered is a container in which a client has run a command, or to which it has attached.
	Entered
	// Connected is a container that has accepted a connection other than a probe's.
	Connected
	// FailedConnection is a container that could not connect to Port of What, or could not look up that name.
	FailedConnection
	// DroppedAtClosedPort is a pod whose connection a policy dropped, although nothing listens on that Port.
	DroppedAtClosedPort
)

// A Guess is a result that the real container might not have had. What a Description states is
// no guess, and neither is the behavior of a program that the simulator runs.
type Guess struct {
	Kind                             GuessKind
	Namespace, Pod, Container, Image string // of the server, if there is one
	Port                             uint16
	Path                             string // of a GuessedResponse
	Probe                            bool   // the GuessedResponse went to a probe or hook of the kubelet
	Outside                          bool   // the GuessedResponse with What went to a client outside the pods
	AnyPort                          bool   // the GuessedOpenPort is of a container that declares none
	Shared                           bool   // the GuessedFiles are in a volume that other pods can mount
	What                             string // what is not simulated
}
