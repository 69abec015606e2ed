package format

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
)

// The limits leave the student a part of what a node can store.
const (
	maxAssets     = 1000
	maxAssetBytes = 3 << 20
)

// Asset is a file that is copied to a node before the scenario starts.
type Asset struct {
	Node  string
	Path  string // on the node, absolute and clean
	Chmod string // may be empty
	Data  []byte
}

type indexAsset struct {
	File   string `json:"file"`
	Target string `json:"target"`
	Chmod  string `json:"chmod"`
}

var (
	assetHosts = map[string]string{"host01": ControlPlane, "client": ControlPlane, "host02": Worker}
	fileMode   = regexp.MustCompile(`^([0-7]{3,4}|([ugoa]*[-+=][rwxXst]*,?)*)$`)
)

func (r *reader) assets(byHost map[string][]indexAsset, hasWorker bool) (assets []Asset) {
	size := 0
	for _, host := range slices.Sorted(maps.Keys(byHost)) {
		field := "details.assets." + host
		node := assetHosts[host]
		if node == "" || node == Worker && !hasWorker {
			r.fail(field, errors.New("no such host; expected host01, or host02 in an image with two nodes"))
			continue
		}
		for i, in := range byHost[host] {
			for _, a := range r.matchAssets(fmt.Sprintf("%s[%d]", field, i), in, node) {
				assets = append(assets, a)
				size += len(a.Data)
			}
			if len(assets) > maxAssets || size > maxAssetBytes {
				r.fail(field, fmt.Errorf("simulated nodes hold at most %d assets and %d MB", maxAssets, maxAssetBytes>>20))
				return nil
			}
		}
	}
	return assets
}

// matchAssets returns the files of one entry. Each keeps its path below the folder assets.
func (r *reader) matchAssets(field string, in indexAsset, node string) (assets []Asset) {
	pattern, err := globPattern(in.File)
	if err != nil {
		r.fail(field+".file", err)
		return nil
	}
	if !fileMode.MatchString(in.Chmod) {
		r.fail(field+".chmod", fmt.Errorf("invalid mode %q; expected one such as +x or 644", in.Chmod))
	}
	target := cmp.Or(in.Target, "~")
	if !path.IsAbs(target) {
		target = path.Join("/root", strings.TrimPrefix(target, "~"))
	}
	folder := path.Join(r.dir, "assets") + "/"
	for _, file := range r.names {
		name, inside := strings.CutPrefix(file, folder)
		if !inside || !pattern.MatchString(name) {
			continue
		}
		data := r.files[file]
		if bytes.HasPrefix(data, []byte("#!")) { // Git on Windows converts line endings, which breaks a script
			data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
		}
		assets = append(assets, Asset{Node: node, Path: path.Join(target, name), Chmod: in.Chmod, Data: data})
	}
	if assets == nil {
		r.warn(field+".file", fmt.Sprintf("%q matches nothing in the folder assets", in.File))
	}
	return assets
}

// globPattern matches the files that a glob names, and those in a directory that it names.
func globPattern(glob string) (*regexp.Regexp, error) {
	if glob == "" {
		return nil, errors.New("missing; expected a file name or pattern")
	}
	wildcards := strings.NewReplacer(`\*\*/`, `(.*/)?`, `\*\*`, `.*`, `\*`, `[^/]*`, `\?`, `[^/]`)
	return regexp.Compile("^" + wildcards.Replace(regexp.QuoteMeta(path.Clean(glob))) + "(/|$)")
}
