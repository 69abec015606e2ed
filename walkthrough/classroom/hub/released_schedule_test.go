package hub

import (
	"bytes"
	"os"
	"testing"
)

// The c39096b binary hosted a schedule of two weeks with a break between them, in the zone EST. Ada did three tasks of
// the quiz, which was collected, and Grace got an extension. The teacher then downloaded this backup. The expected
// values are those of that binary's export.
func TestReleasedScheduleOpens(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-c39096b.db.gz")
	check(t, err)
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	if flags, err := ReadFlags("class.db"); err != nil || len(flags.Flags) > 0 || !flags.Unknown {
		t.Fatalf("got the flags %v and %v, want unknown ones", flags, err)
	}
	session(t, Config{}, func(c *course) {
		c.logged("this is a backup")
		c.exports("assignments/2/grades.csv", "Ada",
			map[string]string{"points": "3", "maximum": "8", "status": "collected", "due at": "2030-03-10T23:59:00-05:00"})
		for _, row := range []string{
			"Grace,quiz,,,,,,not started,,,2030-03-20T04:00:00-05:00,",
			"Ada,rollout,,,,,,not started,,,2030-03-24T23:59:00-05:00,",
		} {
			expect(t, c.asStaff(c.key(), "GET grades.csv", ""), 200, row)
		}
		expect(t, c.asStaff(c.key(), "GET schedule", ""), 200, "Holidays")
		var home []byte
		check(t, c.db.SQLForTests().Get(&home, `SELECT home FROM work WHERE student = 1 AND assignment = 2`))
		if !bytes.Contains(gunzip(t, home), []byte("stored note\n")) {
			t.Error("Ada's work lacks her note")
		}
	})
}
