package exercise

import "context"

// Kind is a type of exercise. class.db stores it, so a released value never changes.
type Kind string

// kinds has one row per kind. The order is that of the catalog, and of the kinds that a folder is tried as.
var kinds = []kind{
	lessons,
	labs,
	scenarios,
	drills,
	adminDrills,
	playgrounds,
}

// kind describes a Kind. It leaves out the fields that do not apply.
type kind struct {
	name Kind

	// parse returns the ID that a user's text stands for, if any. It reads no file, and leaves validation to open.
	parse func(text string) (id string, ok bool)
	// usage describes what parse accepts, for the error about an unknown name.
	usage string
	// open returns a built-in exercise.
	open func(ctx context.Context, id string) (Exercise, error)
	// list returns the built-in exercises, if there is a fixed number of them.
	list func(ctx context.Context) ([]Exercise, error)

	// marker is the file that a teacher's own exercise of this kind always has.
	marker string
	// load reads such an exercise. Its error matches fs.ErrNotExist if the source lacks the files of this kind.
	load func(ctx context.Context, from string) (Exercise, error)
}

// find returns nil for an unknown kind.
func find(name Kind) *kind {
	for i := range kinds {
		if kinds[i].name == name {
			return &kinds[i]
		}
	}
	return nil
}

// Markers returns the names of the files by which an exercise is found in an archive.
func Markers() []string {
	var markers []string
	for _, k := range kinds {
		if k.marker != "" {
			markers = append(markers, k.marker)
		}
	}
	return markers
}
