package coursework

import (
	"context"
	"slices"
	"strings"

	"kuberow/internal/base/archive"
	"kuberow/internal/base/textfile"
	"kuberow/walkthrough/classroom/exercise"
)

// prepareStored is prepare for an assignment in the database, which a teacher cannot repair unless the hub starts.
// Builds up to dc085d83 stored sources in UTF-16 without a byte order mark.
func (a *Assignment) prepareStored(ctx context.Context) error {
	err := a.prepare(ctx)
	if err == nil || a.Source == nil {
		return err
	}
	folder, readErr := archive.Read(ctx, a.Name+".zip", a.Source, exercise.Markers()...)
	if readErr != nil {
		return err
	}
	for name, raw := range folder.Files {
		keepsItsBytes := a.Kind == "lab" && strings.HasPrefix(name, "files/")
		if !keepsItsBytes {
			folder.Files[name] = withByteOrderMark(raw)
		}
	}
	if a.Source, err = folder.Zip(); err != nil {
		return err
	}
	return a.prepare(ctx)
}

// withByteOrderMark marks UTF-16 text that starts with an ASCII character. It returns any other file as it is.
func withByteOrderMark(raw []byte) []byte {
	var marked []byte
	switch {
	case len(raw) > 1 && raw[1] == 0:
		marked = slices.Concat([]byte("\xff\xfe"), raw)
	case len(raw) > 1 && raw[0] == 0:
		marked = slices.Concat([]byte("\xfe\xff"), raw)
	default:
		return raw
	}
	if _, err := textfile.Decode("", marked); err != nil {
		return raw
	}
	return marked
}
