package importer

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestDateIgnoresOutliers(t *testing.T) {
	const noon, soonAfter, yearsLater = "2022-04-12T12:00:00Z", "2022-04-12T12:04:00Z", "2024-02-17T06:00:00Z"
	event := func(at string) string { return `"kind":"Event","lastTimestamp":"` + at + `","metadata":{` }
	created := func(at string) string { return `"kind":"ConfigMap","metadata":{"creationTimestamp":"` + at + `",` }
	nine := func(object, last string) []string { return append(slices.Repeat([]string{object}, 9), last) }
	for _, c := range []struct {
		name     string
		objects  []string
		want     string
		outliers bool
	}{
		{"created after the last heartbeat", nine(event(noon), created(soonAfter)), soonAfter, false},
		{"added to the files later", nine(event(noon), created(yearsLater)), noon, true},
		{"one wrong clock", nine(event(noon), event(yearsLater)), noon, true},
		{"old objects", nine(created(noon), event(yearsLater)), yearsLater, false},
		{"only a stale heartbeat", nine(created(yearsLater), event(noon)), yearsLater, false},
		{"in the future", []string{event(noon), event("2999-01-01T00:00:00Z")}, noon, false},
		{"no heartbeats", nine(created(noon), created(yearsLater)), yearsLater, false},
	} {
		t.Run(c.name, func(t *testing.T) {
			files := tree{}
			for i, o := range c.objects {
				files[fmt.Sprint(i, ".json")] = fmt.Sprintf(`{"apiVersion":"v1",%s"name":"o%d"}}`, o, i)
			}
			imported, log := runImport(t, Options{Files: saved(t, files.tar(t))}) // its entries are dated 1970
			if got := imported.Date.Format(time.RFC3339); got != c.want {
				t.Errorf("the date is %s, want %s", got, c.want)
			}
			if strings.Contains(log, "Newer than the estimated date") != c.outliers {
				t.Errorf("outliers should be reported: %v\n%s", c.outliers, log)
			}
		})
	}
}
