// Package labs embeds the built-in labs, one per folder. docs/writing-labs.md describes their format.
//
// Submissions from earlier releases must stay valid, so the word lists, the words that each setup uses, and
// the order and points of the criteria must not change.
package labs

import "embed"

// Files has a folder for each lab.
//
//go:embed repair detective rollout split
//go:embed ckad cka
//go:embed blue-green drain-node least-privilege move-database rotate-secret
//go:embed lost-update revision-audit stuck-deletion
var Files embed.FS
