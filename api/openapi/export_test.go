package openapi

import "net/http"

// Fingerprint returns the first line that hashes.txt must have for h to use it.
func Fingerprint(h http.Handler) string { return h.(*handler).fingerprint() }
