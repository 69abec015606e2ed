package main

// A webhook for the exchanges that need one: {{hooks.url}} is its address, {{hooks.ca}} its authority in base64. What it
// does stands in the path, which a configuration may name at will:
//
//	/deny            refuses, and its message is the whole request, so that an exchange compares what webhooks are told
//	/deny/TEXT       refuses with this text
//	/warn/TEXT       allows, with a warning
//	/patch/BASE64    answers with this JSON patch, in base64 for URLs
//	/convert         converts between versions: what v1 has in spec.at ("host:port") is spec.host and spec.port in all others
//	/convert/HOW     converts wrongly: fail, half (drops the last object), rename (another name), same (leaves the version)
//	                 or imperfectly: nulls, adds, drops (see distort)

import (
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
)

// hooks starts the server when an exchange first names it.
var hooks = sync.OnceValue(func() map[string]string {
	s := httptest.NewUnstartedServer(http.HandlerFunc(hook))
	s.TLS = &tls.Config{}
	s.StartTLS()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})
	return map[string]string{"url": s.URL, "ca": base64.StdEncoding.EncodeToString(ca)}
})

type object = map[string]any

func hook(w http.ResponseWriter, r *http.Request) {
	var review struct {
		APIVersion, Kind string
		Request          object
	}
	if err := json.NewDecoder(r.Body).Decode(&review); err != nil {
		http.Error(w, err.Error(), http.StatusBadRequest)
		return
	}
	how, text, _ := strings.Cut(strings.TrimPrefix(r.URL.Path, "/"), "/")
	response := object{"uid": review.Request["uid"], "allowed": how != "deny"}
	switch how {
	case "deny":
		if text == "" {
			told, _ := json.Marshal(normalize(review.Request, ""))
			text = string(told)
		}
		response["status"] = object{"message": text, "code": 418}
	case "warn":
		response["warnings"] = []string{text}
		response["auditAnnotations"] = object{"said": text}
	case "patch":
		patch, err := base64.RawURLEncoding.DecodeString(text)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		response["patchType"], response["patch"] = "JSONPatch", patch
	case "convert":
		response = converted(review.Request, text)
	}
	json.NewEncoder(w).Encode(object{"apiVersion": review.APIVersion, "kind": review.Kind, "response": response})
}

// converted answers a ConversionReview.
func converted(request object, how string) object {
	version := request["desiredAPIVersion"].(string)
	var out []any
	for _, o := range request["objects"].([]any) {
		o := o.(object)
		if spec, ok := o["spec"].(object); ok {
			convertSpec(spec, strings.HasSuffix(version, "/v1"))
		}
		distort(o, how, version)
		if how != "same" {
			o["apiVersion"] = version
		}
		if how == "rename" {
			o["metadata"].(object)["name"] = "other"
		}
		out = append(out, o)
	}
	result := object{"status": "Success"}
	switch how {
	case "fail":
		out, result = nil, object{"status": "Failure", "message": "no way from here to " + version}
	case "half":
		out = out[:len(out)-1]
	}
	return object{"uid": request["uid"], "convertedObjects": out, "result": result}
}

// distort makes a conversion differ from its inverse, as the webhooks of real operators do.
func distort(o object, how, version string) {
	part := func(name string) object {
		if o[name] == nil {
			o[name] = object{}
		}
		return o[name].(object)
	}
	switch how {
	case "nulls": // a Go type without omitempty
		for _, p := range []object{part("spec"), part("status")} {
			if _, set := p["items"]; !set {
				p["items"] = nil
			}
		}
	case "adds":
		part("spec")["added"] = "webhook"
		part("metadata")["annotations"] = object{"converted-to": version}
	case "drops":
		delete(part("spec"), "note")
	}
}

func convertSpec(spec object, toV1 bool) {
	if at, ok := spec["at"].(string); ok && !toV1 {
		host, port, _ := strings.Cut(at, ":")
		number, _ := strconv.Atoi(port)
		delete(spec, "at")
		spec["host"], spec["port"] = host, number
	} else if host, ok := spec["host"]; ok && toV1 {
		spec["at"] = fmt.Sprint(host, ":", spec["port"])
		delete(spec, "host")
		delete(spec, "port")
	}
}
