package openapi_test

import (
	"crypto/sha512"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"kuberow/api/openapi"
)

// hashesOf returns a line for each document: with the hash that the index lists, and with that of its body.
func hashesOf(t *testing.T, h http.Handler) (listed, served string) {
	t.Helper()
	body := func(path string) []byte {
		response := httptest.NewRecorder()
		h.ServeHTTP(response, httptest.NewRequest(http.MethodGet, path, nil))
		return response.Body.Bytes()
	}
	var index struct {
		Paths map[string]struct{ ServerRelativeURL string }
	}
	if err := json.Unmarshal(body("/openapi/v3"), &index); err != nil {
		t.Fatal(err)
	}
	for _, name := range slices.Sorted(maps.Keys(index.Paths)) {
		path, hash, _ := strings.Cut(index.Paths[name].ServerRelativeURL, "?hash=")
		listed += fmt.Sprintf("%s %s\n", name, hash)
		served += fmt.Sprintf("%s %X\n", name, sha512.Sum512(body(path)))
	}
	return listed, served
}

func TestGeneratedHashes(t *testing.T) {
	_, h := server(t)
	listed, served := hashesOf(t, h)
	want := openapi.Fingerprint(h) + "\n" + served
	if *update {
		if err := os.WriteFile("hashes.txt", []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := os.ReadFile("hashes.txt")
	if err != nil {
		t.Fatal(err)
	}
	if string(got) != want || listed != served {
		t.Error("hashes.txt does not match the served documents; run make generate")
	}
}

func TestAnotherServerComputesItsHashes(t *testing.T) {
	registry, _ := server(t)
	listed, served := hashesOf(t, openapi.Handler(registry, openapi.Options{Version: "9.9"}))
	if listed != served {
		t.Errorf("the index lists\n%s\nbut the documents have\n%s", listed, served)
	}
}
