package kubelet

import (
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/distribution/reference"
)

// credentialsFor selects the credentials that may be sent to an image's registry, most specific first.
// The rules are the upstream kubelet's: the ports are equal, each label of the host matches its glob pattern,
// and the credential's path is a prefix of the image's.
func credentialsFor(image string, all []RegistryAuth) []RegistryAuth {
	named, err := reference.ParseNormalizedNamed(image)
	if err != nil {
		return nil
	}
	target := url.URL{Host: reference.Domain(named), Path: "/" + reference.Path(named)}
	var matching, hub []RegistryAuth
	for _, auth := range all {
		switch scope := registryScope(auth.Registry); {
		case scope.Port() == target.Port() && strings.HasPrefix(target.Path, scope.Path) &&
			slices.EqualFunc(strings.Split(scope.Hostname(), "."), strings.Split(target.Hostname(), "."), labelMatches):
			matching = append(matching, auth)
		case target.Host == "docker.io" && scope.Host == "index.docker.io" && scope.Path == "":
			hub = append(hub, auth) // the key that docker login writes for Docker Hub
		}
	}
	if len(matching) == 0 {
		matching = hub
	}
	// Descending order puts longer paths before their prefixes, and literal hosts before wildcards.
	slices.SortStableFunc(matching, func(a, b RegistryAuth) int {
		x, y := registryScope(a.Registry), registryScope(b.Registry)
		return strings.Compare(y.Host+y.Path, x.Host+x.Path)
	})
	for i := range matching {
		matching[i].Registry = target.Host // a runtime that checks the host does not understand patterns
	}
	return matching
}

// registryScope parses a key of a Docker config file. An invalid key has an empty host, which matches no image.
func registryScope(key string) url.URL {
	u, err := url.Parse("//" + strings.TrimPrefix(strings.TrimPrefix(key, "https://"), "http://"))
	if err != nil {
		return url.URL{}
	}
	if version, rest, found := strings.Cut(strings.TrimPrefix(u.Path, "/"), "/"); found &&
		(version == "v1" || version == "v2") {
		u.Path = "/" + rest
	}
	if u.Path == "/" {
		u.Path = ""
	}
	return *u
}

func labelMatches(pattern, label string) bool {
	matched, err := path.Match(pattern, label)
	return matched && err == nil
}
