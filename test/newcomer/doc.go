// Package newcomer tests a new user's first minutes with the binary, in a Linux terminal: the welcome of serve, ui,
// docs and the container image. It also records the README's animation.
package newcomer
