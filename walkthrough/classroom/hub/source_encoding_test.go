package hub

import (
	"io"
	"path"
	"slices"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"kuberow/internal/base/archive"
	"kuberow/walkthrough/classroom/exercise"
	"kuberow/walkthrough/classroom/hub/internal/coursework"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/lesson"
)

func TestStoredExerciseInUTF16WithoutBOMOpens(t *testing.T) {
	isOwn := func(a *coursework.Assignment) bool { return a.Source != nil }
	for kind, create := range map[string]func(string) error{"lesson": lesson.Create, "lab": lab.New} {
		for _, order := range []unicode.Endianness{unicode.LittleEndian, unicode.BigEndian} {
			t.Chdir(t.TempDir())
			check(t, create("week"))
			h, err := openWithoutEngine(t.Context(), Config{File: "class.db", Assign: []string{"week"}, Log: io.Discard})
			check(t, err)
			before := h.course.All()[slices.IndexFunc(h.course.All(), isOwn)]
			folder, err := archive.Read(t.Context(), "week.zip", before.Source, exercise.Markers()...)
			check(t, err)
			for name, text := range folder.Files {
				if path.Dir(name) == "." {
					folder.Files[name], err = unicode.UTF16(order, unicode.IgnoreBOM).NewEncoder().Bytes(text)
					check(t, err)
				}
			}
			source, err := folder.Zip()
			check(t, err)
			_, err = h.db.SQLForTests().Exec(`UPDATE assignment SET source = ? WHERE id = ?`, source, before.ID)
			check(t, err)
			check(t, h.db.Close())

			h, err = openWithoutEngine(t.Context(), Config{File: "class.db", Log: io.Discard})
			check(t, err)
			after := h.course.All()[slices.IndexFunc(h.course.All(), isOwn)]
			if after.Title != before.Title || after.Exercise.Edition().Identity != before.Exercise.Edition().Identity {
				t.Errorf("%s: got %q, %v; want %q", kind, after.Title, after.Exercise.Edition(), before.Title)
			}
			check(t, h.db.Close())
		}
	}
}
