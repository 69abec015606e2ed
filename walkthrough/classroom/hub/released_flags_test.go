package hub

import (
	"net/netip"
	"os"
	"testing"
)

// The 6c5e8b3 binary hosted lesson 1 behind single sign-on. The teacher added Ada with the login "ada", and gave her a
// point. Its keys were never used for anything else. cli/released_class_test.go tests the class's flags.
func TestReleasedClassWithFlagsOpens(t *testing.T) {
	packed, err := os.ReadFile("testdata/class-6c5e8b3.db.gz")
	check(t, err)
	t.Chdir(t.TempDir())
	check(t, os.WriteFile("class.db", gunzip(t, packed), 0o600))
	command := Config{UserHeader: "X-User", TrustedProxies: []netip.Prefix{netip.MustParsePrefix("127.0.0.1/32")}}
	session(t, command, func(c *course) {
		c.exports("grades.csv", "Ada", map[string]string{
			"points": "1", "login": "ada", "score changed by": "override",
		})
		expect(t, c.send("GET /api/me", "", "X-User", "ada"), 200, `"Ada"`)
		expect(t, c.send("GET /api/me", "", "X-User", "grace"), 401, "")
	})
}
