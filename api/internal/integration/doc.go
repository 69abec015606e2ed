// Package integration tests parts of the API through a whole server. Linking that server takes seconds, so they share
// one binary. A file's name starts with the package that it tests.
package integration
