package images

import (
	"bytes"
	"encoding/json"
	"net/http"
	"runtime"
	"strings"
	"time"
)

const (
	mediaTypePrefix = "application/vnd.oci.image."
	manifestType    = mediaTypePrefix + "manifest.v1+json"
	indexType       = mediaTypePrefix + "index.v1+json"
)

// Registry returns a read-only OCI registry that serves each image under every tag.
func Registry(images []Image) (http.Handler, error) {
	mux := http.NewServeMux()
	mux.Handle("GET /v2/{$}", content("application/json", "", []byte("{}")))
	for _, image := range images {
		config, err := image.config()
		if err != nil {
			return nil, err
		}
		prefix := "GET /v2/" + image.Name
		addBlob := func(kind, digest string, data []byte) map[string]any {
			mux.Handle(prefix+"/blobs/"+digest, content("application/octet-stream", digest, data))
			return map[string]any{"mediaType": mediaTypePrefix + kind, "digest": digest, "size": len(data)}
		}
		var layers []any
		for _, l := range image.layers {
			layers = append(layers, addBlob("layer.v1.tar", l.digest, l.data.Bytes()))
		}
		manifest, err := json.Marshal(map[string]any{
			"schemaVersion": 2,
			"mediaType":     manifestType,
			"config":        addBlob("config.v1+json", digest(config), config),
			"layers":        layers,
		})
		if err != nil {
			return nil, err
		}
		index, err := indexOf(manifest)
		if err != nil {
			return nil, err
		}
		mux.Handle(prefix+"/manifests/"+digest(manifest), content(manifestType, digest(manifest), manifest))
		mux.Handle(prefix+"/manifests/"+digest(index), content(indexType, digest(index), index))
		mux.HandleFunc(prefix+"/manifests/{tag}", func(w http.ResponseWriter, r *http.Request) {
			if strings.Contains(r.PathValue("tag"), ":") { // an unknown digest
				http.NotFound(w, r)
				return
			}
			content(indexType, digest(index), index)(w, r)
		})
	}
	return mux, nil
}

// indexOf returns a multi-platform index, as public images have. After a pull, an engine then holds only a part of the
// image. The other platform's manifest is not served, because no engine should request it.
func indexOf(manifest []byte) ([]byte, error) {
	entry := func(architecture string, data []byte) map[string]any {
		return map[string]any{
			"mediaType": manifestType,
			"digest":    digest(data),
			"size":      len(data),
			"platform":  map[string]string{"os": "linux", "architecture": architecture},
		}
	}
	return json.Marshal(map[string]any{
		"schemaVersion": 2,
		"mediaType":     indexType,
		"manifests":     []any{entry("mips64le", []byte("another platform")), entry(runtime.GOARCH, manifest)},
	})
}

func content(mediaType, digest string, data []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", mediaType)
		w.Header().Set("Docker-Content-Digest", digest)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(data))
	}
}
