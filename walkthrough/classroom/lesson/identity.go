package lesson

import (
	"crypto/sha256"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"
)

// computeIdentity hashes what saved work depends on: the setup, the steps and the checks. It leaves out whatever only
// explains them, and the sample answers, because the checks alone decide which answer is right.
//
// Attempts and submissions store the result, so the encoding must never change. Write a new field only if it is set,
// so that lessons without it keep their identity. Text is written with %+q, because the output of %q depends on
// Go's Unicode tables.
func (l *Lesson) computeIdentity(files map[string]string) string {
	hash := sha256.New()
	l.writeSetup(hash, files)
	l.writeSteps(hash)
	l.writeChecks(hash)
	return fmt.Sprintf("%.16x", hash.Sum(nil))
}

// writeSetup writes what determines the cluster and the directory in which an attempt starts.
func (l *Lesson) writeSetup(w io.Writer, files map[string]string) {
	fmt.Fprintf(w, "cluster %d %+q %t\n", l.Members, l.PodSimulation, l.SystemPods)
	for _, word := range slices.Sorted(maps.Keys(l.Names)) {
		source := l.Names[word]
		fmt.Fprintf(w, "name %+q %+q %+q\n", word, source.OneOf, strings.TrimSpace(source.Query))
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		fmt.Fprintf(w, "file %+q %s\n", name, checksum([]byte(files[name])))
	}
	for _, entry := range l.Setup {
		for _, line := range lines(entry) {
			fmt.Fprintf(w, "setup %+q\n", line)
		}
	}
}

// writeSteps keeps the grouping of the commands, because a saved position is a step and a command within it.
func (l *Lesson) writeSteps(w io.Writer) {
	fmt.Fprintf(w, "format %d\n", max(l.Version, 1)) // it decides when a failed command completes a step
	for _, s := range l.steps {
		fmt.Fprintln(w, "step")
		for _, c := range s.commands {
			fmt.Fprintf(w, "command %+q %t\n", c.line, c.fails)
		}
	}
}

// writeChecks keeps their order, because saved hints and submitted results refer to a check by its position.
func (l *Lesson) writeChecks(w io.Writer) {
	for _, c := range l.Checks {
		fmt.Fprintf(w, "check %+q %+q %t %+q\n", strings.TrimSpace(c.SQL), strings.TrimSpace(c.Run), c.Fails, c.Output)
	}
}

// changedSince reports whether an attempt was saved for another exercise, or for a version that is unknown.
func (l *Lesson) changedSince(s savedAttempt) bool {
	if s.Identity == "" { // saved by d44d064 or d4a9d98
		return !slices.Contains(l.knownChecksums(), s.Checksum)
	}
	return s.Identity != l.identity
}

// knownChecksums returns the checksums of the texts that are known to have the lesson's identity.
func (l *Lesson) knownChecksums() []string {
	known := append([]string{l.checksum, l.formerChecksum}, l.tidyChecksums...)
	for sum, identity := range releasedIdentities {
		if identity == l.identity {
			known = append(known, sum)
		}
	}
	slices.Sort(known)
	return slices.Compact(known)
}
