package cli

import (
	"os"
	"strings"
	"testing"
)

func TestHelpNamesAPageAboutTheCommand(t *testing.T) {
	for command, page := range commandPages {
		text, err := os.ReadFile("../../docs/" + page + ".md")
		if err != nil || !strings.Contains(string(text), command) {
			t.Errorf("docs/%s.md does not mention %s: %v", page, command, err)
		}
		var out strings.Builder
		Run(strings.Fields("kuberow help "+command), Streams{Out: &out, ErrOut: &out}, ServerCommands()...)
		if !strings.HasSuffix(out.String(), "\nManual: kuberow docs "+page+"\n") {
			t.Errorf("the help of %s does not end with the page %s:\n%s", command, page, &out)
		}
	}
}
