package optest

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPortClashAboveAStackTrace(t *testing.T) {
	clash := strings.Repeat("x", 1<<17) + "\njava.net.BindException: Address already in use\n"
	trace := strings.Repeat("\tat sun.nio.ch.Net.bind(Net.java:555)\n", 500)
	log := filepath.Join(t.TempDir(), "operator.log")
	if err := os.WriteFile(log, []byte(clash+trace), 0o600); err != nil {
		t.Fatal(err)
	}
	if err := portClash(log, 0); !errors.Is(err, errPortInUse) || !strings.Contains(err.Error(), "BindException") {
		t.Errorf("got %v", err)
	}
	if err := portClash(log, int64(len(clash))); err != nil {
		t.Errorf("the clash of an earlier process counts: %v", err)
	}
}
