package replay

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

func TestACommandThatWaitsAfterANewWriteIsStopped(t *testing.T) {
	path := writeRecording(t, "$ echo a; test -z \"$HANG\" || { \"$CLIENT\" prepare; sleep 600; }\n")
	if err := updateOnce(t, path); err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	p := Replay{Env: append(os.Environ(), "CLIENT="+os.Args[0], "HANG=1"), Out: &out, divergedPatience: 200 * time.Millisecond}
	_, p.Config = start(t)
	same, err := p.File(t.Context(), path)
	if same || !strings.Contains(fmt.Sprint(err), "after a write that differs") ||
		!strings.Contains(out.String(), "was sent but not recorded") {
		t.Errorf("got %v, %v and\n%s", same, err, &out)
	}
}
