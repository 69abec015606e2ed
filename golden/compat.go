package golden

import "kuberow/walkthrough/wire"

// Transcript is a parsed transcript without its input files.
//
// Deprecated: Use [wire.File].
type Transcript = wire.File

// Step is one command of a transcript.
//
// Deprecated: Use [wire.Step].
type Step = wire.Step

// Recording is what one command did. Each request is a [wire.Entry], whose Text holds its lines.
//
// Deprecated: Use [wire.Recording].
type Recording = wire.Recording

// ParseTranscript parses the part of a transcript before its input files.
//
// Deprecated: Use [wire.Parse].
func ParseTranscript(text string) (*Transcript, error) { return wire.Parse(text) }

// Normalize masks the values that differ between two runs of a command.
//
// Deprecated: Use [wire.Names.Replace].
func Normalize(text string) string { return new(wire.Names).Replace(text) }
