package submission

import "testing"

func TestFileStem(t *testing.T) {
	for name, want := range map[string]string{"O'Brien, Seán": "OBrien.Seán", "../Ada L.": "Ada.L.", "李 波": "李.波"} {
		if got := FileStem(name); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}
