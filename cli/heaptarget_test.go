package cli

import "testing"

func TestGCPercent(t *testing.T) {
	for name, c := range map[string]struct {
		liveMiB, scannedMiB uint64
		quiet               bool
		want                int
	}{
		"before the first collection": {0, 0, false, 400},
		"small and busy":              {24, 10, false, 200},
		"mostly decoded objects":      {200, 250, false, 100},
		"a large cluster":             {2048, 2500, false, 78},
		"mostly JSON":                 {200, 100, false, 50},
		"small and quiet":             {16, 10, true, 50},
		"mostly JSON, and quiet":      {400, 100, true, 20},
		"a large and quiet cluster":   {2048, 2000, true, 78},
	} {
		if got := gcPercent(c.liveMiB<<20, c.scannedMiB<<20, c.quiet); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
