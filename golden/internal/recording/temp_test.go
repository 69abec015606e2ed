package recording

import "testing"

func TestRecordedDirectories(t *testing.T) {
	const own = "/scratch/ada"
	for _, c := range []struct{ name, home, temp, file, want string }{
		{"own directory", "", own, putFile("a: b") + "| c", "/tmp"},
		{"top-level directory", "", "/scratch", "", "/scratch"},
		{"/var/tmp", "", "/var/tmp", "", "/var/tmp"},
		{"/dev/shm", "", "/dev/shm", "", "/dev/shm"},
		{"home directory", own, own, "", "<home>"},
		{"no home directory", "/", "/scratch", "", "/scratch"},
		{"already in the output", "", own, "$ client\n| " + own, own},
		{"already in a field", "", own, putFile("a: " + own), own},
		{"already in a query", "", own, "$ client\n> GET /a?path=" + own + "\n" + okStatus, own},
		{"already below the home directory", own, own + "/tmp", "$ client\n| <home>/tmp", "<home>/tmp"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := session(t, "print "+c.temp+"/file")
			run.Surround("home", c.home)
			run.SurroundTemp([]string{c.temp})
			run.MaskTemp(parse(t, c.file))
			wantPart(t, merge(t, "$ client", run).String(), "| "+c.want+"/file")
		})
	}
}
