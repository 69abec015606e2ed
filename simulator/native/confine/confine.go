// Package confine asks the kernel to keep this process from the host's files and network.
//
// It uses Landlock, so it does nothing outside Linux, and less on older kernels. It is a second line of defense, in
// case a library opens something that its caller did not foresee.
package confine

// Access is what a confined process may still use, in addition to its open files. The zero value allows nothing.
type Access struct {
	Directories []string // to read and write, but not to run programs from
	Port        uint16   // to connect to with TCP, at any address: Landlock does not tell addresses apart
	Self        bool     // to start this binary again
}
