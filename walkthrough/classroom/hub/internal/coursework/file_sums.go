package coursework

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"

	"kuberow/internal/base/archive"
)

// fileSums has the checksum of each file of an exercise, by name.
type fileSums map[string]string

// editorFile matches the swap and backup files that appear when a teacher opens a file.
var editorFile = regexp.MustCompile(`~$|^\..+\.(sw[a-p]|kate-swp)$|^\.?#|\.(bak|orig|rej|save)$`)

// sumsOf does not depend on how the files were packed, or on what a file manager or an editor left among them.
func sumsOf(files map[string][]byte) fileSums {
	sums := fileSums{}
	for name, text := range files {
		base := path.Base(name)
		if archive.IsSystemFile(name) || editorFile.MatchString(base) && !mentions(files, base) {
			continue
		}
		sums[name] = fmt.Sprintf("%x", sha256.Sum256(text))
	}
	return sums
}

func mentions(files map[string][]byte, word string) bool {
	for _, text := range files {
		if bytes.Contains(text, []byte(word)) {
			return true
		}
	}
	return false
}

func (f fileSums) checksum() string {
	sum := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(f)) {
		_, _ = fmt.Fprintf(sum, "%q %s\n", name, f[name])
	}
	return fmt.Sprintf("%x", sum.Sum(nil))
}

// differences returns the sorted names of the files that differ, or that only one side has.
func (f fileSums) differences(other fileSums) []string {
	both := fileSums{}
	maps.Copy(both, f)
	maps.Copy(both, other)
	return slices.DeleteFunc(slices.Sorted(maps.Keys(both)), func(name string) bool { return f[name] == other[name] })
}

// lacks returns the files whose change from base to corrected is missing in f.
func (f fileSums) lacks(base, corrected fileSums) []string {
	return slices.DeleteFunc(base.differences(corrected), func(name string) bool { return f[name] == corrected[name] })
}
