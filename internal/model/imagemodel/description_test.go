package imagemodel

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestDescriptionsMatchImages(t *testing.T) {
	all := Descriptions{{Name: "ghcr.io/team/shop:2*"}, {Name: "team/shop"}, {Name: "*/cart"}, {Name: "api:latest"}}
	if err := all.Validate(); err != nil {
		t.Fatal(err)
	}
	for image, want := range map[string]string{
		"team/shop:2.1":                "ghcr.io/team/shop:2*",
		"localhost:5000/team/shop:1":   "team/shop",
		"team/shop@sha256:00":          "team/shop",
		"ghcr.io/ada/course/cart:v3":   "*/cart",
		"docker.io/library/api":        "api:latest",
		"api:1":                        "",
		"team/shop-admin":              "",
		"ada/cartography:registry.one": "",
	} {
		got := ""
		if d := all.Find(image, false); d != nil {
			got = d.Name
		}
		if got != want {
			t.Errorf("%s: got %q, want %q", image, got, want)
		}
	}
}

func TestOnlyANameReplacesAModel(t *testing.T) {
	const image = "nginxinc/nginx-unprivileged"
	for pattern, want := range map[string]bool{
		"*": false, "*/*": false, "*:*": false, "*:latest": false, "ghcr.io/*": false, "*-*": false,
		image: true, image + ":*": true, "nginxinc/*": true, "*nginx*": true,
	} {
		all := Descriptions{{Name: pattern}}
		if all.Find(image, false) == nil {
			t.Errorf("%s does not match an image without a model", pattern)
		}
		if got := all.Find(image, true) != nil; got != want {
			t.Errorf("%s replaces the model: got %t, want %t", pattern, got, want)
		}
	}
}

func TestMostSpecificPathResponds(t *testing.T) {
	d := Description{Paths: map[string]Response{"/a": {Body: "a"}, "/a*": {Body: "a*"}, "/a/b/*": {Body: "b*"}}}
	for path, want := range map[string]string{"/a": "a", "/a/": "a*", "/a/b": "a*", "/a/b/c": "b*", "/": ""} {
		if got, found := d.Response(path); got.Body != want || found != (want != "") {
			t.Errorf("%s: got %q, %t; want %q", path, got.Body, found, want)
		}
	}
}

func TestInvalidDescriptions(t *testing.T) {
	const app = `{"name": "app", "ports": [80], "paths": `
	for name, test := range map[string]struct{ entries, want string }{
		"no name":       {`{"ports": [80]}`, `entry 1: invalid name ""`},
		"bracket":       {`{"name": "app["}`, "invalid name"},
		"hidden":        {`{"name": "*/app"}, {"name": "a/app:2"}`, "a/app:2 must come before */app"},
		"port range":    {`{"name": "app", "ports": [65536]}`, "app: the port 65536"},
		"port twice":    {`{"name": "app", "ports": [80, 80]}`, "listed twice"},
		"exit code":     {`{"name": "app", "exitCode": 256}`, "app: the exitCode 256"},
		"no port":       {`{"name": "app", "paths": {"/": {}}}`, "at least one entry in ports"},
		"relative path": {app + `{"healthz": {}}}`, `invalid path "healthz"`},
		"inner star":    {app + `{"/*/a": {}}}`, "invalid path"},
		"status":        {app + `{"/": {"status": 100}}}`, "app: /: the status 100"},
		"line break":    {app + `{"/": {"headers": {"A": "1\nB: 2"}}}}`, "invalid name or value"},
		"length":        {app + `{"/": {"headers": {"content-length": "1"}}}}`, "sets the header content-length"},
	} {
		var all Descriptions
		if err := json.Unmarshal([]byte("["+test.entries+"]"), &all); err != nil {
			t.Fatal(err)
		}
		if err := all.Validate(); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want %q", name, err, test.want)
		}
	}
}
