package play

import (
	"strings"
	"sync"
)

// heldText is what a session had to say after commands whose output did not reach the terminal, as under watch or
// with 2>/dev/null. The next command that has the terminal prints it.
type heldText struct {
	mu   sync.Mutex
	text string
}

// add skips a text that it already holds, because watch repeats its command.
func (h *heldText) add(text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if !strings.HasSuffix(h.text, text) {
		h.text += text
	}
}

func (h *heldText) take() (text string) {
	h.mu.Lock()
	defer h.mu.Unlock()
	text = h.text
	h.text = ""
	return text
}

// reply calls a handler, and holds or releases text. Without a terminal, the student reads the captured output.
func (h *heldText) reply(r Request, handle func() Reply) Reply {
	if !r.Screen.Terminal || r.Captured && r.Action != Ran {
		return handle()
	}
	if r.Captured {
		reply := handle()
		h.add(reply.Text)
		reply.Text = ""
		return reply
	}
	held := h.take()
	if held != "" && r.Action == Task { // which would leave a solved lesson before its closing text was read
		return Reply{Text: held}
	}
	reply := handle()
	if !strings.HasSuffix(held, reply.Text) {
		held += reply.Text
	}
	reply.Text = held
	return reply
}
