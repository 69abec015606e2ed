package ripple

import (
	"kuberow/internal/base/lazyregexp"

	"kuberow/internal/base/screen"
)

// shortestOpaque is longer than any name, digest or password, and shorter than an encoded certificate or archive.
const shortestOpaque = 256

var encodedText = lazyregexp.New(`[A-Za-z0-9+/=_-]+`)

// withSizes replaces each long stretch of base64 or hexadecimal digits with its size.
func withSizes(text, unit string) string {
	if len(text) < shortestOpaque {
		return text
	}
	return encodedText().ReplaceAllStringFunc(text, func(encoded string) string {
		if len(encoded) < shortestOpaque {
			return encoded
		}
		return "(" + screen.Count(len(encoded), unit) + ")"
	})
}

// withSizes returns the field for printing. Its values still differ if their sizes are equal.
func (f Field) withSizes() Field {
	unit := "byte"
	if withSizes(f.Was, unit) == withSizes(f.Now, unit) {
		unit = "other byte"
	}
	f.Was = withSizes(f.Was, "byte")
	f.Now = withSizes(f.Now, unit)
	return f
}
