package podsupport

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "rewrite the generated part of "+page)

const (
	page   = "../../docs/pod-fields.md"
	marker = "<!-- The rest is generated from controllers/podsupport by make generate. -->\n"
)

func TestPageIsCurrent(t *testing.T) {
	have, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	introduction, _, _ := strings.Cut(string(have), marker)
	want := introduction + marker + abilityTable() + ruleTable() + plainTables()
	if *update {
		err = os.WriteFile(page, []byte(want), 0o644)
	} else if string(have) != want {
		t.Error("docs/pod-fields.md does not match the table of fields; run make generate")
	}
	if err != nil {
		t.Fatal(err)
	}
}

func abilityTable() string {
	text := "\n| Ability | Without it | Reported in |\n|---|---|---|\n"
	for _, a := range Abilities {
		where := "A warning"
		if a.Optional() {
			where = "The ready line"
		}
		text += fmt.Sprintf("| `%s` | %s | %s |\n", a, a.Effect(), where)
	}
	return text
}

func ruleTable() string {
	text := "\n## Fields with exceptions\n\n| Field | Docker | Simulated |\n|---|---|---|\n"
	for _, r := range table {
		text += fmt.Sprintf("| %s | %s | %s |\n", r.fields.heading(), r.docker.cell(), r.simulated.cell())
	}
	return text
}

// heading omits the types that only hold the value of another field in the row, and abbreviates a list of one type.
func (f fields) heading() string {
	var parts []string
	for _, kind := range slices.Sorted(maps.Keys(f)) {
		if !f.holds(kind) {
			parts = append(parts, "`"+kind+"."+strings.Join(strings.Fields(f[kind]), "`, `")+"`")
		}
	}
	return strings.Join(parts, ", ")
}

func (f fields) holds(kind string) (held bool) {
	visitPodFields(func(name string, locate locator) {
		held = held || slices.Contains(f.names(), name) && typeAt(locate).Name() == kind
	})
	return held
}

func (s support) cell() string {
	var sentences []string
	always := false
	for _, r := range s.rules {
		var conditions []string
		if r.when != "" {
			conditions = append(conditions, r.when)
		}
		if r.without != "" {
			conditions = append(conditions, "the engine lacks `"+string(r.without)+"`")
		}
		sentence := "**" + outcomeNames[r.outcome] + "**"
		if conditions == nil {
			always = true
		} else {
			sentence += " if " + strings.Join(conditions, " and ")
		}
		sentences = append(sentences, sentence+".")
	}
	if !always {
		sentences = slices.Insert(sentences, 0, "Applied.")
	}
	return strings.TrimSpace(strings.Join(sentences, " ") + " " + s.note)
}

func plainTables() (text string) {
	for _, section := range []struct {
		title, introduction string
		fields              fields
	}{
		{"Fields of the control plane", "Admission, the scheduler or a controller applies these.", controlPlane},
		{"Fields without effect", "A Linux kubelet ignores these too. A `tcpSocket` hook fails.", likeUpstream},
		{"Dropped fields", "These are alpha features, so the API server removes them, as upstream does.", dropped},
		{"Refused fields", "These alpha features would confine a pod, so the API server refuses them, as upstream does.", invalid},
	} {
		text += fmt.Sprintf("\n## %s\n\n%s\n\n| Type | Fields |\n|---|---|\n", section.title, section.introduction)
		for _, kind := range slices.Sorted(maps.Keys(section.fields)) {
			text += fmt.Sprintf("| `%s` | `%s` |\n", kind, strings.Join(strings.Fields(section.fields[kind]), "`, `"))
		}
	}
	return text
}
