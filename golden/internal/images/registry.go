package images

import (
	"bytes"
	"encoding/json"
	"net/http"
	"time"
)

const mediaTypePrefix = "application/vnd.oci.image."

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
		const manifestType = mediaTypePrefix + "manifest.v1+json"
		manifest, err := json.Marshal(map[string]any{
			"schemaVersion": 2,
			"mediaType":     manifestType,
			"config":        addBlob("config.v1+json", digest(config), config),
			"layers":        layers,
		})
		if err != nil {
			return nil, err
		}
		mux.Handle(prefix+"/manifests/{reference}", content(manifestType, digest(manifest), manifest))
	}
	return mux, nil
}

func content(mediaType, digest string, data []byte) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", mediaType)
		w.Header().Set("Docker-Content-Digest", digest)
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(data))
	}
}
