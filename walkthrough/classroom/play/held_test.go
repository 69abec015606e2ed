package play

import (
	"testing"

	"kuberow/internal/base/screen"
)

func TestCapturedTextWaitsForATerminal(t *testing.T) {
	var held heldText
	terminal := screen.Screen{Terminal: true}
	for i, c := range []struct {
		request    Request
		says, want string
	}{
		{Request{Action: Ran, Captured: true}, "piped.", "piped."},
		{Request{Action: Ran, Captured: true, Screen: terminal}, "Solved.", ""},
		{Request{Action: Ran, Captured: true, Screen: terminal}, "Solved.", ""},
		{Request{Action: Hint, Captured: true, Screen: terminal}, "Hint.", "Hint."},
		{Request{Action: Ran, Screen: terminal}, "More.", "Solved.More."},
		{Request{Action: Ran, Captured: true, Screen: terminal}, "Solved.", ""},
		{Request{Action: Task, Screen: terminal}, "The next lesson.", "Solved."},
		{Request{Action: Task, Screen: terminal}, "The next lesson.", "The next lesson."},
	} {
		if got := held.reply(c.request, func() Reply { return Reply{Text: c.says} }).Text; got != c.want {
			t.Errorf("request %d: got %q, want %q", i, got, c.want)
		}
	}
}

func TestNamesAreNotReplacedInLinks(t *testing.T) {
	names := Names{"web": {OneOf: []string{"wiki"}}}.Choose("seed")
	const text = "[web](https://web.dev/web-ui) https://k8s.io/web-ui. http://web/web `curl http://lb/web` web"
	const want = "[wiki](https://web.dev/web-ui) https://k8s.io/web-ui. http://wiki/wiki `curl http://lb/wiki` wiki"
	if got := names.ReplaceMarkdown(t.Context(), text); got != want {
		t.Errorf("got %s", got)
	}
}
