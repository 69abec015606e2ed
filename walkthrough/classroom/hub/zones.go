package hub

import (
	"fmt"
	"strings"
	"sync"
	"time"
	_ "time/tzdata" // Windows and slim containers have no time zone database
)

// zones caches locations by name, because an export formats several times for each score.
var zones sync.Map

// zonesByAbbreviation has the regions that people mean by an abbreviation, which names only their winter or summer.
var zonesByAbbreviation = map[string]string{
	"ET EST EDT":    "America/New_York",
	"CT CST CDT":    "America/Chicago",
	"MT MST MDT":    "America/Denver",
	"PT PST PDT":    "America/Los_Angeles",
	"GMT BST":       "Europe/London",
	"CEST MEZ MESZ": "Europe/Berlin",
	"EEST":          "Europe/Athens",
	"IST":           "Asia/Kolkata",
	"JST":           "Asia/Tokyo",
	"AEST AEDT":     "Australia/Sydney",
}

// regionOf returns "" for anything but a known abbreviation.
func regionOf(name string) string {
	for abbreviations, region := range zonesByAbbreviation {
		for abbreviation := range strings.FieldsSeq(abbreviations) {
			if strings.EqualFold(abbreviation, name) {
				return region
			}
		}
	}
	return ""
}

func loadZone(name string) (*time.Location, error) {
	if cached, found := zones.Load(name); found {
		return cached.(*time.Location), nil
	}
	location, err := time.LoadLocation(name)
	if region := regionOf(name); err != nil && region != "" {
		return nil, fmt.Errorf("unknown time zone %q; name a region, such as %s", name, region)
	}
	if err != nil || name == "" || name == "Local" {
		return nil, fmt.Errorf("unknown time zone %q; expected one such as Europe/Berlin or UTC", name)
	}
	zones.Store(name, location)
	return location, nil
}

// zoneWarning returns "" unless a valid zone is an abbreviation. Those stay valid, because classes use them.
func zoneWarning(name string) string {
	region := regionOf(name)
	if region == "" {
		return ""
	}
	return fmt.Sprintf("the time zone %s has no daylight saving time, so in summer each deadline is an hour later "+
		"in %s; to follow the clocks there, use the zone %[2]s", name, region)
}
