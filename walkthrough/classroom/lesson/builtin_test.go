package lesson

import (
	"strconv"
	"strings"
	"testing"
)

func TestBuiltInFindsEachLessonByItsFolder(t *testing.T) {
	all, err := All()
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range all {
		got, err := BuiltIn(strconv.Itoa(want.Number))
		if err != nil || got.Name != want.Name {
			t.Errorf("lesson %d is not read from %s: %v", want.Number, want.Name, err)
		}
	}
	for _, number := range []string{"", "0", "999", "one"} {
		if _, err := BuiltIn(number); err == nil || !strings.Contains(err.Error(), "not found") {
			t.Errorf("lesson %q: got %v, want not found", number, err)
		}
	}
}
