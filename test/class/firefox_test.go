//go:build linux

package class

import (
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/gorilla/websocket"

	"kuberow/test/e2e"
)

// firefoxPreferences keep Firefox from looking up Mozilla's services.
const firefoxPreferences = `user_pref("network.dns.disabled", true);
user_pref("network.proxy.type", 0);
user_pref("network.trr.mode", 5);
`

// firefox is a tab or a frame in Firefox. chromedp cannot drive it, so this speaks WebDriver BiDi:
// https://w3c.github.io/webdriver-bidi/
type firefox struct {
	t       *testing.T
	socket  *websocket.Conn
	context string
}

type jsonObject = map[string]any

// openFirefox fails the test for any exception of a page.
func openFirefox(t *testing.T, url string) *firefox {
	t.Helper()
	socket, response, err := websocket.DefaultDialer.DialContext(t.Context(), startFirefox(t)+"/session", nil)
	check(t, err)
	check(t, response.Body.Close())
	t.Cleanup(func() { _ = socket.Close() })
	f := &firefox{t: t, socket: socket}
	f.must("session.new", jsonObject{"capabilities": jsonObject{}}, nil)
	f.must("session.subscribe", jsonObject{"events": []string{"log.entryAdded"}}, nil)
	var created struct{ Context string }
	f.must("browsingContext.create", jsonObject{"type": "tab"}, &created)
	f.context = created.Context
	f.must("browsingContext.navigate", jsonObject{"context": f.context, "url": url, "wait": "none"}, nil)
	return f
}

// startFirefox returns the address of a new browser's WebSocket.
func startFirefox(t *testing.T) string {
	t.Helper()
	path, err := exec.LookPath("firefox-esr")
	if err != nil && os.Getenv("KUBEROW_REQUIRE_CHROMIUM") == "" { // it stands for both browsers
		t.Skip("needs Debian's firefox-esr")
	}
	check(t, err)
	profile := t.TempDir()
	check(t, os.WriteFile(filepath.Join(profile, "user.js"), []byte(firefoxPreferences), 0o600))
	command := exec.Command(path, "--headless", "--no-remote", "--profile", profile, "--remote-debugging-port", "0")
	command.Env = append(os.Environ(), "HOME="+t.TempDir(), "MOZ_HEADLESS_WIDTH=1366", "MOZ_HEADLESS_HEIGHT=860")
	command.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	process, err := e2e.Start(command)
	check(t, err)
	t.Cleanup(func() {
		_ = syscall.Kill(-process.PID(), syscall.SIGKILL) // its children write to the profile too
		process.Kill()
	})
	match, err := process.Await(`WebDriver BiDi listening on (ws://\S+)\n`)
	check(t, err)
	return match[1]
}

// call sends a command, and reads events until its response. Commands never overlap, so they need no distinct IDs.
func (f *firefox) call(method string, parameters jsonObject, result any) error {
	f.t.Helper()
	check(f.t, f.socket.SetReadDeadline(time.Now().Add(patience)))
	check(f.t, f.socket.WriteJSON(jsonObject{"id": 1, "method": method, "params": parameters}))
	for {
		var message struct {
			Type, Message string
			Result        json.RawMessage
			Params        struct{ Type, Level, Text string }
		}
		check(f.t, f.socket.ReadJSON(&message))
		switch entry := message.Params; {
		case message.Type == "error":
			return fmt.Errorf("%s: %s", method, message.Message)
		case message.Type == "success":
			return json.Unmarshal(message.Result, &result)
		case entry.Type == "javascript" && entry.Level == "error":
			f.t.Errorf("the page: %s", entry.Text)
		}
	}
}

func (f *firefox) must(method string, parameters jsonObject, result any) {
	f.t.Helper()
	check(f.t, f.call(method, parameters, result))
}

// await retries after errors too, because the page may still be loading.
func (f *firefox) await(expression, want string) {
	f.t.Helper()
	parameters := jsonObject{
		"expression": "String(" + expression + ")", "target": jsonObject{"context": f.context}, "awaitPromise": false,
	}
	eventually(f.t, fmt.Sprintf("%s to contain %q", expression, want), func() (bool, any) {
		var response struct {
			Result           struct{ Value string }
			ExceptionDetails struct{ Text string }
		}
		err := f.call("script.evaluate", parameters, &response)
		return strings.Contains(response.Result.Value, want), []any{response, err}
	})
}

func (f *firefox) see(selector, want string) {
	f.t.Helper()
	f.await(fmt.Sprintf(`(e => e.checkVisibility() && e.innerText)(document.querySelector(%q))`, selector), want)
}

// activate focuses an element and clicks it. A pointer could miss it while the layout changes.
func (f *firefox) activate(selector string) {
	f.t.Helper()
	f.await(fmt.Sprintf(`(e => e.checkVisibility() && (e.focus(), e.click(), 'was clicked'))(document.querySelector(%q))`,
		selector), "was clicked")
}

// WebDriver's codes for keys that type nothing.
const enterKey, f6Key = "\ue006", "\ue036"

func (f *firefox) press(keys string) {
	f.t.Helper()
	var actions []jsonObject
	for _, key := range keys {
		for _, phase := range []string{"keyDown", "keyUp"} {
			actions = append(actions, jsonObject{"type": phase, "value": string(key)})
		}
	}
	keyboard := jsonObject{"type": "key", "id": "keyboard", "actions": actions}
	f.must("input.performActions", jsonObject{"context": f.context, "actions": []jsonObject{keyboard}}, nil)
}

// firstFrame reaches into a sandbox, which the page's own scripts cannot.
func (f *firefox) firstFrame() *firefox {
	f.t.Helper()
	var frame struct {
		Result struct{ Value struct{ Context string } }
	}
	f.must("script.evaluate",
		jsonObject{"expression": "frames[0]", "target": jsonObject{"context": f.context}, "awaitPromise": false}, &frame)
	return &firefox{f.t, f.socket, frame.Result.Value.Context}
}
