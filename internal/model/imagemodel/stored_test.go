package imagemodel

import (
	"math/rand/v2"
	"strings"
	"testing"
)

func TestTaskCodeLeavesServersAlone(t *testing.T) {
	all, err := ParseDescriptions(`[{name: "shop:2", taskExitCode: 3}, {name: shop, ports: [80]},
		{name: nginx, taskExitCode: 0}, {name: "*", taskExitCode: 1}]`)
	if err != nil {
		t.Fatal(err)
	}
	for image, want := range map[string]int{"shop:2": 3, "shop:1": 1, "docker.io/nginx:1.27": 0, "busybox": 1} {
		if got, stated := all.TaskExitCode(image); !stated || got != want {
			t.Errorf("%s: got the code %d, %t; want %d", image, got, stated, want)
		}
		if got := all.Find(image, false) != nil; got != strings.HasPrefix(image, "shop") {
			t.Errorf("%s: its server is described: %t", image, got)
		}
	}
}

// In whichever order they are added, the most specific description applies, also after it has been stored.
func TestOrderOfAdditionsDoesNotMatter(t *testing.T) {
	names := []string{"*", "team/*", "team/shop", "team/shop:2*", "ghcr.io/team/shop:2.1"}
	images := []string{"cart", "team/cart", "team/shop:1", "team/shop:2.0", "team/shop:2.1"}
	for seed := range uint64(50) {
		var all Descriptions
		for _, i := range rand.New(rand.NewPCG(seed, 0)).Perm(len(names)) {
			text, err := all.With(Description{Name: names[i], TaskExitCode: new(i)}).YAML()
			if err == nil {
				all, err = ParseDescriptions(text)
			}
			if err != nil || strings.Contains(text, "null") {
				t.Fatalf("seed %d: %v\n%s", seed, err, text)
			}
		}
		for want, image := range images {
			if got, _ := all.TaskExitCode(image); got != want {
				t.Errorf("seed %d: %s matches %s, want %s", seed, image, names[got], names[want])
			}
		}
	}
}

func TestNameWithoutTagMatchesItsImage(t *testing.T) {
	for _, image := range []string{
		"shop", "shop:1", "localhost:5000/shop", "localhost:5000/a/shop:1@sha256:00", "ghcr.io/my.org/app:v1_2",
		"docker.io/library/busybox:1.37", "Registry.example.com/a__b/c-d.e",
	} {
		all := Descriptions{{Name: WithoutTag(image), TaskExitCode: new(0)}}
		if _, matches := all.TaskExitCode(image); !matches || all.Validate() != nil {
			t.Errorf("%s: the name %s matches: %t; error: %v", image, all[0].Name, matches, all.Validate())
		}
	}
}

func TestInvalidStoredDescriptions(t *testing.T) {
	for text, want := range map[string]string{
		"[{name: a, taskExitCode: 256}]":             "taskExitCode 256",
		"[{name: a, exitcod: 1}]":                    "exitcod",
		strings.Repeat("- {name: a}\n", maxStored+1): "at most 500",
	} {
		if _, err := ParseDescriptions(text); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%.40s: got %v, want %q", text, err, want)
		}
	}
}
