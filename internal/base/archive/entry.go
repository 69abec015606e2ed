package archive

import (
	"context"
	"io/fs"
	"path"
	"strings"
)

// member is the header of an entry in a zip or tar file.
type member struct {
	Entry
	info  fs.FileInfo
	isDir bool
}

func (w *Walker) newMember(archive File, name string, info fs.FileInfo) member {
	name = strings.ReplaceAll(name, `\`, "/") // as some Windows programs write it
	isDir := info.IsDir() || strings.HasSuffix(name, "/")
	name = path.Clean(name)
	if w.OutsideNames {
		name = path.Join(".", path.Clean("/"+name))
	}
	return member{Entry: Entry{Path: archive.Path + "/" + name, Name: name}, info: info, isDir: isDir}
}

func (w *Walker) selects(m member) bool { return !m.isDir && (w.Select == nil || w.Select(m.Entry)) }

// admit reports whether to read a selected member. If not, it passes the reason to Skip.
func (w *Walker) admit(ctx context.Context, archive File, m member, regular bool) (File, bool) {
	f := File{Entry: m.Entry, Modified: m.info.ModTime(), depth: archive.depth + 1, upload: archive.upload}
	if f.upload == nil {
		f.upload = w.newUpload()
	}
	tooLarge := w.checkUpload(f, m.info.Size())
	switch {
	case leadsOutside(m.Name):
		w.skip(ctx, m.Entry, ErrOutside)
	case w.hides(m.Name):
		w.skipHidden(ctx, archive, m.Name)
	case !regular:
		w.skip(ctx, m.Entry, ErrNotRegular)
	case tooLarge != nil:
		w.skip(ctx, m.Entry, tooLarge)
	default:
		return f, true
	}
	return f, false
}

// skipHidden reports a hidden directory once, instead of each file in it.
func (w *Walker) skipHidden(ctx context.Context, archive File, name string) {
	for w.hidesDirectory(path.Dir(name)) {
		name = path.Dir(name)
	}
	entry := Entry{Path: archive.Path + "/" + name, Name: name}
	if w.seenHidden[entry.Path] {
		return
	}
	if w.seenHidden == nil {
		w.seenHidden = map[string]bool{}
	}
	w.seenHidden[entry.Path] = true
	w.skip(ctx, entry, ErrHidden)
}

// hides reports whether a file is left out as hidden.
func (w *Walker) hides(name string) bool {
	if w.Hidden != nil {
		return w.Hidden(name)
	}
	if w.DotFiles {
		return hidden(path.Dir(name))
	}
	return hidden(name)
}

func (w *Walker) hidesDirectory(name string) bool {
	if w.Hidden != nil {
		return w.Hidden(name)
	}
	return hidden(name)
}

// hidden reports whether a path is, or is inside, a dot file or the metadata that macOS adds to archives.
func hidden(name string) bool {
	name = path.Clean("/" + name)
	return strings.Contains(name, "/.") || strings.Contains(name+"/", "/__MACOSX/")
}

// leadsOutside takes a cleaned path.
func leadsOutside(name string) bool { return path.IsAbs(name) || strings.HasPrefix(name+"/", "../") }
