package exercise

import (
	"fmt"
	"regexp"
	"strings"
	"sync"
)

// Name identifies an exercise, in the form that class.db stores.
type Name struct {
	Kind Kind
	ID   string // a lesson's number, a drill's seed, or the name of a lab or folder
}

// Parse returns the built-in exercise that text names in any spelling. It reads no file. [Open] reports whether the
// exercise exists.
func Parse(text string) (Name, error) {
	name, ok := parse(text)
	if !ok {
		return Name{}, NotFound(text)
	}
	return name, nil
}

func parse(text string) (Name, bool) {
	for _, k := range kinds {
		if k.parse == nil {
			continue
		}
		if id, ok := k.parse(text); ok {
			return Name{k.name, id}, true
		}
	}
	return Name{}, false
}

// NotFound returns the error for text that is neither a name nor a path.
func NotFound(text string) error {
	var usages []string
	for _, k := range kinds {
		if k.usage != "" {
			usages = append(usages, k.usage)
		}
	}
	return fmt.Errorf("exercise %q not found; expected %s, a folder, an archive or a Git URL",
		text, strings.Join(usages, ", "))
}

// safeID is compiled on first use, because that takes milliseconds, which every command would otherwise pay.
var safeID = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\pL\pN][\pL\pN._-]{0,63}$`) })

// CheckID accepts text that can be a file name, a command's argument and part of a shell prompt.
func CheckID(id string) error {
	if !safeID().MatchString(id) {
		return fmt.Errorf("invalid name %q: use up to 64 letters, digits, dots, hyphens and underscores", id)
	}
	return nil
}
