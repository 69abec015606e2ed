package version

import "testing"

func TestVersionOfASource(t *testing.T) {
	const commit = "d44d0641ec7fcae71eecb42afe7f9c7e98abce19"
	for source, want := range map[Source]string{
		{}:                                   Next + "-dev",
		{Commit: commit}:                     Next + "-dev+d44d064",
		{Commit: commit, Tag: "v1.2.3"}:      "v1.2.3",
		{Commit: commit, Tag: "v1.2.3-rc.1"}: "v1.2.3-rc.1",
		{Commit: commit, Tag: "v1.2"}:        Next + "-dev+d44d064",
		{Commit: commit, Tag: "v1.2.3", Modified: true}: Next + "-dev+d44d064.modified",
	} {
		if got := source.Version(); got != want {
			t.Errorf("%+v: got %s, want %s", source, got, want)
		}
	}
	if !releaseTag.MatchString(Next) {
		t.Errorf("%s is not a semantic version", Next)
	}
}
