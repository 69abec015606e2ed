package classdb

import (
	"cmp"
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

// LoadZone accepts the name of a region, or UTC.
func LoadZone(name string) (*time.Location, error) {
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

// ZoneWarning returns "" unless a valid zone is an abbreviation. Those stay valid, because classes use them.
func ZoneWarning(name string) string {
	region := regionOf(name)
	if region == "" {
		return ""
	}
	return fmt.Sprintf("the time zone %s has no daylight saving time, so in summer each deadline is an hour later "+
		"in %s; to follow the clocks there, use the zone %[2]s", name, region)
}

const localTime = "2006-01-02T15:04"

// ParseLocalTime reads a time as a clock in the zone shows it. It returns 0 for an empty text.
func ParseLocalTime(text, zone string) (int64, error) {
	if text == "" {
		return 0, nil
	}
	location, err := LoadZone(zone)
	if err != nil {
		return 0, err
	}
	t, err := time.ParseInLocation(localTime, text, location)
	if err != nil || t.Year() < 2000 {
		return 0, fmt.Errorf("invalid time %q; expected one such as 2030-01-31T23:59", text)
	}
	if t.Format(localTime) != text {
		return 0, fmt.Errorf("%s does not exist in %s, because the clocks go forward; choose another time", text, zone)
	}
	for _, shift := range []time.Duration{-time.Hour, -time.Hour / 2, time.Hour / 2, time.Hour} {
		if t.Add(shift).Format(localTime) == text {
			return 0, fmt.Errorf("%s occurs twice in %s, because the clocks go back; choose another time", text, zone)
		}
	}
	return t.Unix(), nil
}

// FormatTime returns a time in the assignment's zone, or "" for 0.
func (a *Assignment) FormatTime(seconds int64) string {
	if seconds == 0 {
		return ""
	}
	location, _ := LoadZone(a.TimeZone) // an assignment without dates has none
	return time.Unix(seconds, 0).In(cmp.Or(location, time.UTC)).Format(time.RFC3339)
}
