package pods

import (
	"errors"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"testing"

	"kuberow/test/images"
)

// standIns makes the images available to the engine, and returns the variables that name them.
//
// Users pull their images, so the tests do too if KUBEROW_REGISTRY has an address that the engine trusts, as under
// .ci/isolate. Any other engine may be unable to reach this process, and gets the images with docker load.
func standIns(t *testing.T) map[string]string {
	all := map[string]images.Image{
		"BUSYBOX": images.BusyBox(),
		"NGINX":   images.Nginx(),
		"AGNHOST": images.ServeHostname(),
	}
	env := map[string]string{"NGINX_VERSION": `1\.\d+\.\d+`}
	address := os.Getenv("KUBEROW_REGISTRY")
	if address == "" {
		for variable, image := range all {
			checkImages(t, image.Load(t.Context()))
			env[variable] = image.Reference()
		}
		return env
	}

	listener, err := net.Listen("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	var served []images.Image
	for variable, image := range all {
		image.Name = "library/" + image.Name // where an engine that uses the registry as a mirror looks
		served = append(served, image)
		env[variable] = listener.Addr().String() + "/" + image.Name + ":1"
	}
	handler, err := images.Registry(served)
	registry := &httptest.Server{Listener: listener, Config: &http.Server{Handler: handler}}
	t.Cleanup(registry.Close)
	checkImages(t, err)
	registry.Start()
	return env
}

func checkImages(t *testing.T, err error) {
	if errors.Is(err, images.ErrNotInstalled) && os.Getenv("KUBEROW_REQUIRE_DOCKER") == "" {
		t.Skip(err)
	}
	if err != nil {
		t.Fatal(err)
	}
}
