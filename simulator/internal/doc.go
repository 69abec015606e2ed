// Package internal holds the packages that run the inside of simulated pods. Each builds on those before it:
//
//   - vfs: files and volumes
//   - kernel: processes, time and limits
//   - options, coreutils, shell: command lines, programs and scripts
//   - network, nettools, servers, redis: connections between pods, clients and servers
//   - images: which programs and files each image has
//
// None of them uses the host's files, processes, network, clock or randomness. This package's test enforces that.
package internal
