package images

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"kuberow/internal/model/imagemodel"
)

var (
	// official are the modelled images that Docker Hub has without a user name. Any other such name is more likely to
	// be an image that the user built than a misspelling.
	official = strings.Fields("alpine busybox debian httpd mariadb mysql nginx postgres redis ubuntu")
	variants = strings.Fields("alpine bookworm bullseye mainline stable trixie")
	// lookalikes are one edit away from a modelled image, and are not misspellings.
	lookalikes = strings.Fields("mssql mysqld httpx")

	kubernetesRegistries = strings.Fields("registry.k8s.io k8s.gcr.io gcr.io")
	// impossibleVersion has a minor version from 50 or a patch version from 100. Tests often invent a major version.
	impossibleVersion = regexp.MustCompile(`^\d+\.([5-9]\d|\d{3}|\d+\.\d{3})`)
	// windowsBuild is exempt from that, as in redis:3.0.504-nanoserver.
	windowsBuild = regexp.MustCompile(`-(nanoserver|windowsservercore)$`)

	// tagWords are all words in the tags that the official images have had, from the history of the folder library in
	// github.com/docker-library/official-images. Debian's next release, duke, is added.
	tagWords = strings.Fields(`M alpha beta devel edge experimental innovation latest lts m mainline oldoldstable
		oldstable rc rolling stable testing unstable
		alpine backports bit buildroot debian glibc musl nanoserver oracle oraclelinux otel perl slim ubi ubuntu uclibc
		windowsservercore
		bookworm buggy bullseye buster duke forky jessie sid squeeze stretch trixie wheezy
		artful bionic cosmic disco eoan focal groovy hirsute impish jammy kinetic lucid lunar mantic noble oracular
		plucky precise quantal questing raring resolute saucy stonking trusty utopic vivid wily xenial yakkety zesty`)
)

// minUserImage is the length from which user/name is unlikely to be one edit away from another user's image.
const minUserImage = 14

// Misspelling returns why an image is taken for a typing error, or "". The reference must include its registry.
func Misspelling(reference string) string {
	registry, _, _ := strings.Cut(reference, "/")
	repository, tag := imagemodel.Split(reference)
	if strings.Contains(reference, "@") {
		return "" // nobody types a digest
	}
	var names []string
	if registry == "docker.io" {
		names = slices.Clone(official)
	}
	for _, d := range catalog {
		for name := range strings.FieldsSeq(d.names) {
			hasUser := strings.Contains(name, "/")
			userImage := hasUser && registry == "docker.io" && len(name) >= minUserImage
			kubernetesImage := !hasUser && slices.Contains(kubernetesRegistries, registry)
			if userImage || kubernetesImage {
				names = append(names, name)
			}
		}
	}
	meant := []string{nearMiss(repository, names...), nearMiss(tag, "latest")}
	isOfficial := registry == "docker.io" && slices.Contains(official, repository)
	if isOfficial {
		if impossibleVersion.MatchString(tag) && !windowsBuild.MatchString(tag) {
			return repository + " has no such version"
		}
		for word := range strings.SplitSeq(tag, "-") {
			meant = append(meant, nearMiss(word, variants...))
		}
	}
	if word := slices.Max(meant); word != "" {
		return "it looks like a misspelling of " + word
	}
	for word := range strings.FieldsFuncSeq(tag, func(c rune) bool { return !unicode.IsLetter(c) }) {
		if isOfficial && !slices.Contains(tagWords, word) {
			return "no known tag of " + repository + " has the word " + word
		}
	}
	return ""
}

// nearMiss returns the candidate that word misspells, or "". A numbered copy, such as nginx2, is deliberate.
func nearMiss(word string, candidates ...string) string {
	if slices.Contains(candidates, strings.TrimRight(word, "0123456789")) || slices.Contains(lookalikes, word) {
		return ""
	}
	if i := slices.IndexFunc(candidates, func(c string) bool { return oneEditApart(word, c) }); i >= 0 {
		return candidates[i]
	}
	return ""
}

// oneEditApart reports whether one added, dropped or changed character, or one swap of neighbors, turns a into b.
func oneEditApart(a, b string) bool {
	for a != "" && b != "" && a[0] == b[0] {
		a = a[1:]
		b = b[1:]
	}
	if len(a) < len(b) {
		a, b = b, a
	}
	switch {
	case a == "": // equal
		return false
	case len(a) > len(b): // added or dropped
		return a[1:] == b
	case a[1:] == b[1:]: // changed
		return true
	}
	swapped := a[0] == b[1] && a[1] == b[0]
	return swapped && a[2:] == b[2:]
}
