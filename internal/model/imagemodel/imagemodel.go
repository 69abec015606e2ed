// Package imagemodel tells trace and the SQL views on which ports the simulator's images listen.
//
// Those layers cannot import the simulator, so make generate starts each image of its catalog, and writes the ports
// that were opened to servers.json. The package also has the types in which users describe an image to the simulator,
// and in which the simulator reports what it guessed.
package imagemodel

import (
	_ "embed"
	"encoding/json"
	"strings"
	"sync"
)

// ServersJSON is an array of Server.
//
//go:embed servers.json
var ServersJSON string

// Server is an image whose default command listens on TCP ports.
type Server struct {
	Name     string   `json:"name"`          // the repository, as Split returns it
	Tag      string   `json:"tag,omitempty"` // set if only this tag is modelled
	Ports    []uint16 `json:"ports"`
	Variable string   `json:"variable,omitempty"` // an environment variable that changes the port
	Official bool     `json:"official,omitempty"` // it is one of Docker Hub's official images
}

// Servers returns the decoded ServersJSON, which must not be modified.
var Servers = sync.OnceValue(func() (servers []Server) {
	if err := json.Unmarshal([]byte(ServersJSON), &servers); err != nil {
		panic(err)
	}
	return servers
})

// Namespaces hold copies of the same images, and are removed from a repository's name.
var Namespaces = []string{
	"docker/library/", "library/", "google-containers/", "google_containers/", "google-samples/", "containers/gke/",
	"e2e-test-images/", "kubernetes-e2e-test-images/",
}

// Split returns an image's name in the catalog, and its tag. The registry is ignored, so that mirrors work.
func Split(reference string) (repository, tag string) {
	reference, _, _ = strings.Cut(reference, "@")
	if host, rest, ok := strings.Cut(reference, "/"); ok && (strings.ContainsAny(host, ".:") || host == "localhost") {
		reference = rest
	}
	for _, prefix := range Namespaces {
		reference = strings.TrimPrefix(reference, prefix)
	}
	repository, tag, _ = strings.Cut(reference, ":")
	return repository, tag
}

// Find returns the server in an image. Outside the simulator, a name such as hello-app may be the user's own program,
// so only official images count. The view listening_ports follows the same rule.
func Find(reference string, simulated bool) (Server, bool) {
	repository, tag := Split(reference)
	short := strings.TrimPrefix(strings.TrimPrefix(reference, "docker.io/"), "library/")
	onDockerHub := !strings.Contains(short, "/")
	for _, s := range Servers() {
		if s.Name == repository && (s.Tag == "" || s.Tag == tag) && (simulated || s.Official && onDockerHub) {
			return s, true
		}
	}
	return Server{}, false
}
