// Package spelling recognizes typing errors.
package spelling

// OneEditApart reports whether one added, dropped or changed character, or one swap of neighbors, turns a into b.
func OneEditApart(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a = a[1:]
		b = b[1:]
	}
	if len(a) < len(b) {
		a, b = b, a
	}
	switch {
	case a == "": // equal
		return false
	case len(a) > len(b): // added or dropped
		return a[1:] == b
	case a[1:] == b[1:]: // changed
		return true
	}
	swapped := a[0] == b[1] && a[1] == b[0]
	return swapped && a[2:] == b[2:]
}
