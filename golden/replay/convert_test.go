package replay

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEarlierFormatsKeepTheirVerdict(t *testing.T) {
	const format3 = "# kuberow recording, format 3\n"
	for name, c := range map[string]struct{ text, converted string }{
		"a directory":   {format5 + "$ cd / && pwd # root\n| /\n$ ls\n| recording.txt\n", "$ (cd / && pwd) # root\n"},
		"a variable":    {format5 + "! A=1\n$ echo ${A-0}\n| 0\n", "! (A=1)\n$ echo ${A-0}\n"},
		"a loop":        {format5 + "! for a in 1; do :; done\n$ echo ${a-0}\n| 0\n", "! (for a"},
		"a secret":      {format5 + "! A=<secret:1> # b\n$ echo ${A-0}\n| 0\n", "! (A=<secret:1>) # b\n"},
		"a status":      {format5 + "$ exit 3\n? 3\n$ echo $?\n| 0\n", "$ true; echo $?\n"},
		"a bad line":    {format5 + "$ echo 'a\nignore output\n? 2\n$ echo b\n| b\n", "$ sh -c "},
		"a comment":     {format5 + "# shell: any\n$ echo a\n| a\n", "    # shell: any\n"},
		"a setting":     {format5 + "# namespace-deletion: delayed\n$ echo a\n| a\n", "ready\n# findings: unknown\n$ echo a\n"},
		"a kubeconfig":  {format3 + "! echo config use-context a >$KUBECONFIG\n$ grep -c ^kind $KUBECONFIG\n| 1\n", ".copy"},
		"a shared line": {format6 + "$ A=1\n$ exit 3\n? 3\n$ echo $? $A\n| 3 1\n", "$ A=1\n$ (exit 3)\n"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			path := writeRecording(t, c.text)
			if same, messages := replayDraft(t, path, false); !same || readFile(t, path) != c.text {
				t.Fatalf("the replay printed\n%s\nand left\n%s", messages, readFile(t, path))
			}
			_, messages := replayDraft(t, path, true)
			got := readFile(t, path)
			if !strings.HasPrefix(got, currentHeader+"# shell: sh\n# pod-simulation: ready\n") || !strings.Contains(got, c.converted) {
				t.Fatalf("the update printed\n%s\nand left\n%s", messages, got)
			}
			if same, messages := replayDraft(t, path, true); !same || !strings.Contains(messages, "up to date") {
				t.Errorf("the second update printed\n%s", messages)
			}
		})
	}
}

func TestFailureNamesOnlyARuleThatApplies(t *testing.T) {
	for text, want := range map[string]string{
		format6 + "$ set -e\n$ echo a; false\n| a\n? 1\n":                                  "exit and set -e end it",
		format6 + "$ A=1; exit\n$ echo $A\n| 1\n":                                          "parentheses",
		"# kuberow recording, format 4\n$ echo 'kind: Config' >$KUBECONFIG; echo a\n| b\n": "the kubeconfig lasts",
		format5 + "$ echo a\n| b\n":                                                        "",
		currentHeader + "$ set -e\n$ echo a; false\n| a\n? 1\n":                            "",
	} {
		same, messages := replayDraft(t, writeRecording(t, text), false)
		if same || !strings.Contains(messages, want) || strings.Contains(messages, "rules have changed") != (want != "") {
			t.Errorf("%s\nprinted\n%s\nwant %q", text, messages, want)
		}
	}
}

// The f4636c9 binary recorded testdata/format1*.txt.
func TestReleasedRecordingsOfFormats1And2(t *testing.T) {
	for _, name := range []string{"format1-poll.txt", "format1.txt", "keeper.txt"} {
		const assertion = "\n    metadata.namespace: default\n"
		original := strings.Replace(readFile(t, "testdata/"+name), "\n    as sent\n", assertion, 1)
		path := writeRecording(t, original)
		if same, messages := replayDraft(t, path, false); same || !strings.Contains(messages, "--update") {
			t.Errorf("%s: a plain replay printed\n%s", name, messages)
		}
		if err := updateOnce(t, path); err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		if readFile(t, path+".orig") != original || !strings.Contains(readFile(t, path), assertion) {
			t.Errorf("%s: the original or the assertion is lost:\n%s", name, readFile(t, path))
		}
		replayOnNewCluster(t, name, Replay{}, path, "All 4 requests")
	}
}

// One run is enough, because each change is planted in the file.
func TestConversionRefusesAnyChangeToWhatAFileStates(t *testing.T) {
	original := readFile(t, "testdata/keeper.txt")
	d, err := readDocument(writeRecording(t, original))
	if err != nil {
		t.Fatal(err)
	}
	p := Replay{Env: append(os.Environ(), "CLIENT="+os.Args[0]), Update: true, Out: t.Output()}
	s, err := p.runOnce(t.Context(), d, nil, 0)
	if err != nil {
		t.Fatal(err)
	}
	services := original[strings.Index(original, "> POST"):strings.Index(original, "> POST /api/v1/namespaces/default/configm")]
	for _, c := range []struct{ old, now, want string }{
		{"", "", ""},
		{"port: 80,", "port: 81,", "spec.ports.0.port: recorded 81, now 80"},
		{"0 → 80", "0 → 81", "targetPort: recorded 81, now 80"},
		{"configmaps/web\n    accepts", "configmaps/wab\n    accepts", "recorded but not sent"},
		{"configmaps/web\n    sends", "configmaps/web\n    ?dryRun=All\n    sends", "recorded but not sent"},
		{"< 201 Created", "< 409 Conflict", "the status"},
		{"    Service kept\n", "    Service other\n", "the object"},
		{"sends merge-patch", "sends json-patch", "the media type"},
		{"    data.kept: <t>\n", "", "data.kept: recorded none"},
		{"data.kept: <t>", "data.kept: at <t>", "data.kept: recorded at <t>"},
		{services, "", "sent but not recorded"},
		{services, "> PATCH /api/v1/namespaces/default/configmaps/web\n< 200 OK\n\n" + services, "now comes before"},
		{"| web is kept", "| web is lost", "the output lacks"},
		{"| web is kept", "| web is kept\n? 1", "the exit status"},
	} {
		planted, err := parseDocument("r.txt", []byte(strings.Replace(original, c.old, c.now, 1)))
		if err != nil {
			t.Fatal(err)
		}
		got := strings.Join(planted.file.CheckStated(s.run), "\n")
		if !strings.Contains(got, c.want) || (got == "") != (c.want == "") {
			t.Errorf("%q for %q: got %q, want %q", c.now, c.old, got, c.want)
		}
	}
}

func TestRefusedConversionChangesNoFile(t *testing.T) {
	for text, want := range map[string]string{"$ echo a\n| b\n": "record it afresh", "$ echo a\n| a\n": "move that file"} {
		path := writeRecording(t, text)
		if want == "move that file" {
			if err := os.WriteFile(path+".orig", []byte("mine"), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		same, messages := replayDraft(t, path, true)
		kept, _ := os.ReadFile(path + ".orig")
		if same || !strings.Contains(messages, want) || readFile(t, path) != text || string(kept) == text {
			t.Errorf("%q: want %q and no change; got\n%s", text, want, messages)
		}
	}
}

func TestFormat1WithBinaryOutputIsConverted(t *testing.T) {
	if same, messages := replayDraft(t, writeRecording(t, "$ printf 'k8s\\0\\377'\n| k8s\x00\xff\n"), true); !same {
		t.Error(messages)
	}
}

func TestChangeThatWouldNotLastRunsNoCommand(t *testing.T) {
	const first = "$ touch ran; echo a\n| a\n"
	for text, want := range map[string]string{
		first + "! cd /\n! true\n":                            "output but no header",
		format5 + first + "! mkdir a && cd a || exit\n$ ls\n": ":4: in format 5",
	} {
		path := writeRecording(t, text)
		same, messages := replayDraft(t, path, true)
		if _, err := os.Stat(filepath.Join(filepath.Dir(path), "ran")); same || err == nil || !strings.Contains(messages, want) {
			t.Errorf("%s\nwant %q, and no command to run; got\n%s", text, want, messages)
		}
	}
}

func TestDraftWithTheHeaderOfFormat2StatesNothing(t *testing.T) {
	if err := updateOnce(t, writeRecording(t, "# kuberow recording, format 2\n$ \"$CLIENT\" prepare\n")); err != nil {
		t.Error(err)
	}
}
