// Package images builds stand-ins for public container images from the programs installed on this machine, so that
// tests on Docker download nothing. It needs Linux and the Debian packages that its errors name.
//
// A stand-in never has the name of the image that it imitates: it is either loaded under [Repository] or pulled from
// a [Registry] on loopback. The exception is the test bed, whose machines keep their images only until they stop.
package images

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"os/exec"
	"runtime"
)

// Repository is the prefix of the names under which Load stores images.
const Repository = "kuberow.test/stand-in/"

// Image is a container image in memory.
type Image struct {
	Name            string // without registry and tag
	layers          []*layer
	entrypoint, cmd []string
}

// config returns the image's OCI configuration. It has no timestamp, so the same files give the same image ID.
func (i Image) config() ([]byte, error) {
	var digests []string
	for _, l := range i.layers {
		if err := l.close(); err != nil {
			return nil, fmt.Errorf("build image %s: %w", i.Name, err)
		}
		digests = append(digests, l.digest)
	}
	env := []string{"PATH=/usr/local/bin:/usr/bin:/bin", `PS1=\w \$ `}
	return json.Marshal(map[string]any{
		"os":           "linux",
		"architecture": runtime.GOARCH,
		"config":       map[string]any{"Entrypoint": i.entrypoint, "Cmd": i.cmd, "Env": env},
		"rootfs":       map[string]any{"type": "layers", "diff_ids": digests},
	})
}

// Reference returns the name of the image after Load.
func (i Image) Reference() string { return Repository + i.Name + ":1" }

// Load stores the image in the engine that the docker command uses.
func (i Image) Load(ctx context.Context) error {
	config, err := i.config()
	if err != nil {
		return err
	}
	archive := newLayer()
	var paths []string
	for n, l := range i.layers {
		paths = append(paths, fmt.Sprintf("%d.tar", n))
		archive.file(paths[n], 0o644, l.data.Bytes())
	}
	manifest, err := json.Marshal([]map[string]any{
		{"Config": "config.json", "RepoTags": []string{i.Reference()}, "Layers": paths},
	})
	if err != nil {
		return err
	}
	archive.file("config.json", 0o644, config).file("manifest.json", 0o644, manifest)
	if err := archive.close(); err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, "docker", "load", "--quiet")
	cmd.Stdin = &archive.data
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("load image %s: %w: %s", i.Name, err, bytes.TrimSpace(out))
	}
	return nil
}

func digest(data []byte) string { return fmt.Sprintf("sha256:%x", sha256.Sum256(data)) }
