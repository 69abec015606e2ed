package manifests

// An LMS renames the files that a student uploads one by one, but a kustomization needs their original names.

import (
	"bytes"
	"maps"
	"path"
	"slices"

	"kuberow/walkthrough/classroom/internal/lms"
)

// restoreNames renames the files that the student uploaded outside any archive or folder.
func (s Submission) restoreNames(files *Files) {
	uploaded := map[string]string{} // from the original name to that in the download
	for _, from := range s.Paths {
		name := path.Base(string(from))
		original := lms.UploadedName(name)
		if _, isFile := files.Content[name]; !isFile || original == "" {
			continue
		}
		if uploaded[original] != "" { // only the prefixes tell them apart
			return
		}
		uploaded[original] = name
	}
	var kustomization []byte
	for original, name := range uploaded {
		if slices.Contains(kustomizationNames, s.Uploader.WithoutCopySuffix(original)) {
			kustomization = append(kustomization, decodeText(files.Content[name])...)
		}
	}
	mentions := func(name string) bool { return bytes.Contains(kustomization, []byte(name)) }
	for _, original := range slices.Sorted(maps.Keys(uploaded)) {
		files.rename(uploaded[original], original)
		first := s.Uploader.WithoutCopySuffix(original)
		isNeeded := slices.Contains(kustomizationNames, first) || mentions(first) && !mentions(original)
		if isNeeded && uploaded[first] == "" {
			files.rename(original, first)
		}
	}
	files.flat = len(uploaded) > 0
}

// rename never replaces a file.
func (f *Files) rename(from, to string) {
	if _, taken := f.Content[to]; !taken {
		f.Content[to] = f.Content[from]
		delete(f.Content, from)
	}
}

// lostItsFiles reports whether a kustomization may have failed only because the upload could not keep its folders.
func (s *Set) lostItsFiles(r kustomizeRun) bool {
	isResource := func(name string) bool { return !slices.Contains(kustomizationNames, path.Base(name)) }
	return s.files.flat && path.Dir(r.name) == "." && slices.ContainsFunc(r.files.missed, isResource)
}
