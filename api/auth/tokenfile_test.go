package auth_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kuberow/api/auth"
)

func writeTokenFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "tokens.csv")
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestTokenFileEncodings(t *testing.T) {
	const plain = "one,alice,1,\"dev,ops\"\n\n,nobody,0\ntwo,bob,2\n"
	for name, text := range map[string]string{
		"plain":           plain,
		"BOM and CRLF":    "\xef\xbb\xbf" + strings.ReplaceAll(plain, "\n", "\r\n"),
		"trailing spaces": strings.ReplaceAll(plain, "\n", " \t\n"),
		"UTF-16":          "\xff\xfe" + strings.Join(strings.Split(plain, ""), "\x00") + "\x00",
	} {
		tokens, err := auth.ReadTokenFile(writeTokenFile(t, text))
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		for token, want := range map[string]string{"one": "alice 1 [dev ops]", "two": "bob 2 []", "": ""} {
			got := ""
			resp, ok, err := tokens.AuthenticateToken(t.Context(), token)
			if ok {
				got = fmt.Sprintf("%s %s %v", resp.User.GetName(), resp.User.GetUID(), resp.User.GetGroups())
			}
			if got != want || err != nil {
				t.Errorf("%s: token %q is %q, %v; want %q", name, token, got, err, want)
			}
		}
	}
}

func TestTokenFileErrorsNameTheLine(t *testing.T) {
	for _, line := range []string{"hunter2;bob;2", "hunter2,b\xf6b,2", `hunter2,b"ob,2`} {
		_, err := auth.ReadTokenFile(writeTokenFile(t, "one,alice,1\n"+line+"\n"))
		if err == nil || !strings.Contains(err.Error(), "line 2") || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: got %v, want an error that names line 2 but not the token", line, err)
		}
	}
}
