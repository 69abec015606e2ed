package lesson

import (
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	"kuberow/walkthrough/classroom/internal/folder"
	"kuberow/walkthrough/internal/cmdline"
)

// A teacher's folder also holds files that are not part of the lesson:
//
//	File                                           Handed out                  Part of the identity
//	An editor's leftover, such as lesson.yaml~     if the lesson mentions it   if the exercise mentions it
//	A hidden file but .env, such as .gitignore     with --trust                if the exercise mentions it
//
// The exercise is the lesson without its prose, so that no edit of the prose changes the identity.

// sourceFiles define a lesson. They are required, and are not starter files.
var sourceFiles = []string{"lesson.yaml", "README.md"}

// dropLeftovers removes those that neither the lesson's source nor a starter file mentions.
func (l *Lesson) dropLeftovers(source string) {
	all := l.fileNames()
	text := source + l.ordinaryText()
	maps.DeleteFunc(l.files, func(name, _ string) bool { return folder.IsLeftover(name, all) && !mentioned(name, text) })
}

// countedFiles returns the starter files that are part of the identity. They do not depend on --trust, because the
// student and the grader may differ in that.
func (l *Lesson) countedFiles() map[string]string {
	var exercise strings.Builder
	l.writeSetup(&exercise, nil)
	l.writeSteps(&exercise)
	l.writeChecks(&exercise)
	text := exercise.String() + l.ordinaryText()

	all := l.fileNames()
	counted := maps.Clone(l.files)
	maps.DeleteFunc(counted, func(name, _ string) bool {
		return !isOrdinary(name, all) && !mentioned(name, text) && !mentioned(escaped(name), text)
	})
	return counted
}

// escaped returns a name as the encoding of the identity writes it.
func escaped(name string) string { return strings.Trim(strconv.QuoteToASCII(name), `"`) }

func (l *Lesson) fileNames() []string {
	return slices.AppendSeq(slices.Clone(sourceFiles), maps.Keys(l.files))
}

// ordinaryText joins the files that every student gets. A .gitignore mentions leftovers too, so it must stay out.
func (l *Lesson) ordinaryText() string {
	all := l.fileNames()
	var text strings.Builder
	for name, content := range l.files {
		if isOrdinary(name, all) {
			text.WriteString("\n" + content)
		}
	}
	return text.String()
}

func isOrdinary(name string, all []string) bool {
	return cmdline.IsStudentFile(name) && !folder.IsLeftover(name, all)
}

// mentioned does not let a pattern such as *.bak stand for a copy of the lesson's source.
func mentioned(name, text string) bool {
	if folder.IsLeftover(name, sourceFiles) {
		return strings.Contains(text, path.Base(name))
	}
	return folder.IsMentioned(name, text)
}
