package lesson

import (
	"strings"
	"testing"

	"kuberow/internal/base/archive"
)

// lessonWith returns a sample lesson that has app.yaml and more files, after replacing a text in its source.
func lessonWith(t *testing.T, more map[string]string, replacements ...string) *Lesson {
	t.Helper()
	replace := strings.NewReplacer(replacements...).Replace
	files := map[string][]byte{
		"README.md": []byte(replace(sampleReadme)), "lesson.yaml": []byte(replace(sampleSpec)), "app.yaml": []byte("a"),
	}
	for name, text := range more {
		files[name] = []byte(text)
	}
	l, err := fromFolder(&archive.Folder{Name: "sample", Files: files})
	must(t, err)
	return l
}

func TestLeftoversAreNotPartOfALesson(t *testing.T) {
	clean := lessonWith(t, nil)
	for _, name := range []string{
		".README.md.swp", ".lesson.yaml.swo", "lesson.yaml~", "README.md~", "README.md.bak", "Readme.md.bak",
		"#README.md#", ".#x", "lesson.yaml.orig", "app.yaml.orig", "app.yaml.~1~", "sub/.notes.swp",
	} {
		l := lessonWith(t, map[string]string{name: "answers", ".gitignore": "*.bak\n" + name})
		if _, handedOut := l.files[name]; handedOut || !l.sameExercise(clean) {
			t.Errorf("%s: handed out: %t; the same exercise: %t", name, handedOut, l.sameExercise(clean))
		}
		if l.checksum == lessonWith(t, map[string]string{".gitignore": "*.bak\n" + name}).checksum {
			t.Errorf("%s is not in the checksum, as it was in d4a9d98", name)
		}
		for _, sum := range []string{clean.checksum, l.checksum} {
			if l.changedSince(savedAttempt{Checksum: sum}) {
				t.Errorf("%s: an attempt of d4a9d98 starts over", name)
			}
		}
	}
}

func TestFilesThatALessonUsesAreKept(t *testing.T) {
	for _, c := range []struct {
		file, from, to     string
		handedOut, counted bool
	}{
		{"app.yaml.bak", "kubectl create cm a", "cat app.yaml.bak", true, true},
		{"app.yaml.bak", "kubectl get a", "cat *.bak", true, true},
		{"é~", "run: ls", "run: ls é~", true, true},
		{"app.yaml.bak", "Why?", "Restore app.yaml.bak.", true, false},
		{"README.md.bak", "kubectl get a", "cat *.bak", false, false},
		{"config.bak", "Why?", "Why?", true, true},
		{".env", "Why?", "Why?", true, true},
		{".gitignore", "Why?", "Why?", true, false},
		{".settings", "kubectl get a", "cat .settings", true, true},
	} {
		l := lessonWith(t, map[string]string{c.file: "1"}, c.from, c.to)
		edited := lessonWith(t, map[string]string{c.file: "2"}, c.from, c.to)
		_, handedOut := l.files[c.file]
		counted := !l.sameExercise(edited)
		if handedOut != c.handedOut || counted != c.counted {
			t.Errorf("%+v: handed out: %t; counted: %t", c, handedOut, counted)
		}
	}
}
