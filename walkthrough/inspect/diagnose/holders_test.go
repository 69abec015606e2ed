package diagnose

import (
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/txtar"

	"kuberow/internal/base/screen"
)

func TestVolumeHolderWithEitherWording(t *testing.T) {
	archive, err := txtar.ParseFile("testdata/volumes.txtar")
	if err != nil {
		t.Fatal(err)
	}
	for wording, isHeld := range map[string]bool{"Multi-Attach error": true, "Waiting for detach": true, "Timeout": false} {
		s := openStore(t)
		s.load(toJSON(t, strings.Replace(string(archive.Files[0].Data), "Multi-Attach error", wording, 1)))
		got := s.run(Options{}).Text(screen.Screen{})
		if strings.Contains(got, "The old pod db-1-a holds what a new pod needs") != isHeld {
			t.Errorf("%s: want the old pod named: %t, got:\n%s", wording, isHeld, got)
		}
	}
}
