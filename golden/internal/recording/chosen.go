package recording

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"strings"
	"time"

	"kuberow/golden/internal/varying"
	"kuberow/internal/base/lazyregexp"
)

// chosen holds the values that the cluster chose in one run: those that arrived in a field that the server fills in,
// before any client had sent them.
type chosen struct {
	words    map[string]choice
	nodes    map[string]time.Time // that the scheduler chose
	stamps   map[string]time.Time
	versions map[string]bool
	sent     map[string]time.Time // when a client first sent each short value
	created  map[string]int       // objects that clients created, by generateName
}

type choice struct {
	prefix      string // of a generated name
	placeholder string
	seen        time.Time
}

func newChosen() chosen {
	return chosen{
		words: map[string]choice{}, nodes: map[string]time.Time{}, stamps: map[string]time.Time{},
		versions: map[string]bool{}, sent: map[string]time.Time{}, created: map[string]int{},
	}
}

func (c *chosen) clone() chosen {
	return chosen{
		words: maps.Clone(c.words), nodes: maps.Clone(c.nodes), stamps: maps.Clone(c.stamps),
		versions: maps.Clone(c.versions), sent: c.sent, created: c.created,
	}
}

// byCluster compares times, because a watch may deliver an object before the request that wrote it has ended.
func (c *chosen) byCluster(value string, seen time.Time) bool {
	sent, found := c.sent[value]
	return !found || sent.After(seen)
}

func keepEarliest(times map[string]time.Time, key string, at time.Time) {
	if first, found := times[key]; !found || at.Before(first) {
		times[key] = at
	}
}

func (c *chosen) learn(e *Exchange, in *command) {
	const longestName = 253
	walk("", e.Sent, func(_ string, v any) {
		if text, ok := scalarText(v); ok && len(text) <= longestName {
			keepEarliest(c.sent, text, e.Began)
		}
	})
	r := response{chosen: c, command: in, at: e.Ended}
	if strings.TrimSuffix(e.Path, "/") == "/version" {
		r.learnBuild(e.Answered)
	}
	r.learnObject(e.Answered, "")
	prefix := stringAt(e.Sent, "metadata", "generateName")
	name := stringAt(e.Answered, "metadata", "name")
	if generated, found := c.words[name]; found && prefix != "" && e.Method == http.MethodPost {
		c.created[prefix]++
		if n := c.created[prefix]; n > 1 {
			generated.placeholder = fmt.Sprintf("<suffix:%d>", n)
			c.words[name] = generated
		}
	}
}

func scalarText(v any) (text string, ok bool) {
	switch v := v.(type) {
	case string:
		return v, true
	case object, []any, secretValue, nil:
		return "", false
	}
	return fmt.Sprint(v), true
}

// A response learns from one body.
type response struct {
	*chosen
	command *command
	at      time.Time
}

func (r response) choose(value, prefix, placeholder string) {
	if _, known := r.words[value]; !known && value != "" {
		r.words[value] = choice{prefix: prefix, placeholder: placeholder, seen: r.at}
	}
}

func (r response) learnBuild(version any) {
	for _, key := range []string{"gitVersion", "gitCommit", "buildDate", "goVersion", "platform"} {
		r.choose(stringAt(version, key), "", soft("build", stringAt(version, key)))
	}
}

// learnObject takes the kind from its caller for the items of a list, which have none.
func (r response) learnObject(o any, kind string) {
	kind = cmp.Or(stringAt(o, "kind"), kind)
	name := stringAt(o, "metadata", "name")
	r.learnMetadata(valueAt(o, "metadata"), kind)
	walk("", valueAt(o, "status"), r.learnStamp)
	for _, item := range listAt(o, "items") {
		r.learnObject(item, strings.TrimSuffix(kind, "List"))
	}
	r.learnTemplateHashes(o, kind)
	switch kind {
	case "Table":
		r.learnTable(o)
	case "Status":
		r.learnUID(valueAt(o, "details"), "")
	case "Event":
		walk("", o, r.learnStamp)
		fallthrough
	case "Pod", "Service", "Endpoints", "EndpointSlice", "Ingress":
		for _, found := range varying.FindAssigned(o) {
			r.learnAssigned(found.Role, found.Value, name)
		}
	}
}

var numberedSuffix = lazyregexp.New(`<suffix:\d+>`)

func (r response) learnName(name, prefix string) {
	if varying.IsGeneratedName(name, prefix) {
		r.choose(name, name[:len(name)-len("xxxxx")], "<suffix>")
	}
}

func (r response) learnMetadata(metadata any, kind string) {
	name := stringAt(metadata, "name")
	r.versions[stringAt(metadata, "resourceVersion")] = true
	r.choose(stringAt(metadata, "continue"), "", "<continue>")
	r.choose(stringAt(metadata, "labels", "pod-template-hash"), "", varying.TemplateHash)
	r.choose(stringAt(metadata, "labels", "controller-revision-hash"), "", varying.TemplateHash)
	r.learnName(name, stringAt(metadata, "generateName"))
	for _, owner := range listAt(metadata, "ownerReferences") {
		if stringAt(owner, "kind") == "CronJob" { // the name ends in the scheduled time
			r.choose(name, stringAt(owner, "name")+"-", "<suffix>")
		}
		r.learnUID(owner, stringAt(owner, "kind"))
	}
	r.learnUID(metadata, kind)
	r.learnStamp("", valueAt(metadata, "creationTimestamp"))
	r.learnStamp("", valueAt(metadata, "deletionTimestamp"))
	for _, entry := range listAt(metadata, "managedFields") {
		r.learnStamp("", valueAt(entry, "time"))
	}
}

// learnUID names a UID after its object, so that a reference to the wrong object is a difference.
func (r response) learnUID(reference any, kind string) {
	const anonymous = "<uid>"
	uid := stringAt(reference, "uid")
	name := stringAt(reference, "name")
	r.choose(uid, "", anonymous)
	if known := r.words[uid]; known.placeholder == anonymous && kind != "" && kind != "PartialObjectMetadata" {
		if _, generated := r.words[name]; generated || kind == "ReplicaSet" || kind == "Event" {
			name = "*"
		}
		known.placeholder = "<uid of " + kind + " " + name + ">"
		r.words[uid] = known
	}
}

func (r response) learnStamp(_ string, v any) {
	text, _ := v.(string)
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		keepEarliest(r.stamps, text, r.at)
		r.command.stamps[t.Unix()] = true
		if t.Nanosecond() > 0 { // as in an event's eventTime, whose age is up to a second less
			r.command.stamps[t.Unix()+1] = true
		}
	}
}

// learnAssigned takes a value of the object with the given name.
func (r response) learnAssigned(role varying.Role, value, name string) {
	switch role {
	case varying.ClusterIP:
		r.choose(value, "", "<ip of "+name+">")
	case varying.Address:
		r.choose(value, "", "<ip>")
	case varying.NodePort:
		r.choose(value, "", nodePortOf+name+">")
	case varying.ContainerID:
		r.choose(value, "", "<container>")
	case varying.NodeName:
		keepEarliest(r.nodes, value, r.at)
	case varying.TokenVolume:
		r.learnName(value, varying.TokenVolumePrefix)
	}
}

var (
	nodePortInCell = lazyregexp.New(`:(\d+)/`)
	addressInCell  = lazyregexp.New(`\d+(\.\d+){3}`)
)

func (r response) learnTable(table any) {
	columns := listAt(table, "columnDefinitions")
	for _, row := range listAt(table, "rows") {
		r.learnObject(valueAt(row, "object"), "")
		cells := listAt(row, "cells")
		for i, cell := range cells[:min(len(cells), len(columns))] {
			text, _ := cell.(string)
			r.learnCell(columns[i], text, stringAt(row, "object", "metadata", "name"))
		}
	}
}

func (r response) learnCell(column any, text, name string) {
	heading := stringAt(column, "name")
	if stringAt(column, "type") == "date" {
		heading = "Age"
	}
	switch heading {
	case "Age", "Last Seen", "First Seen", "Last Schedule", "Duration", "Restarts":
		for _, age := range duration().FindAllString(text, -1) {
			r.command.ages[age] = true
		}
	case "Port(s)":
		for _, m := range nodePortInCell().FindAllStringSubmatch(text, -1) {
			r.choose(m[1], "", nodePortOf+name+">")
		}
	case "Message":
		r.learnHashesIn(text)
	case "Endpoints":
		for _, address := range addressInCell().FindAllString(text, -1) {
			r.learnAssigned(varying.RoleOf("IP", address), address, name)
		}
	default:
		r.learnAssigned(varying.RoleOf(heading, text), text, name)
	}
}
