package lms

// Blackboard and Brightspace can put several attempts of one account into a download, and date each in its name.

import (
	"strings"
	"time"

	"kuberow/internal/base/lazyregexp"
)

// An Attempt is one upload of any number of files. Attempts are comparable, and zero for a path without a date.
type Attempt struct {
	at         time.Time
	unreadable string // the date, if it is in an unknown format
}

var (
	blackboardDate  = lazyregexp.New(`_attempt_(\d{4}(?:-\d\d){5})_`)
	brightspaceDate = lazyregexp.New(`^(.+ \d{4}) (\d\d?)[:_]?(\d\d) ?([AP]M)\b`)
)

// AttemptOf parses a slash-separated path within a download.
func AttemptOf(path string) Attempt {
	for part := range strings.SplitSeq(path, "/") {
		switch UploaderOf(part).System {
		case "":
			continue
		case blackboard:
			date := blackboardDate().FindStringSubmatch(part)[1]
			return parseAttempt(date, "2006-01-02-15-04-05")
		case brightspace:
			date, _, _ := strings.Cut(brightspaceName().FindStringSubmatch(part)[3], " - ")
			date = strings.Join(strings.Fields(date), " ")
			if m := brightspaceDate().FindStringSubmatch(date); m != nil {
				date = m[1] + " " + m[2] + ":" + m[3] + m[4]
			}
			return parseAttempt(date,
				"Jan 2, 2006 3:04PM", "January 2, 2006 3:04PM", "2 Jan, 2006 3:04PM", "2 January, 2006 3:04PM")
		}
		break // the student chose the names below
	}
	return Attempt{}
}

func parseAttempt(date string, layouts ...string) Attempt {
	for _, layout := range layouts {
		if at, err := time.Parse(layout, date); err == nil {
			return Attempt{at: at}
		}
	}
	return Attempt{unreadable: date}
}

// A Standing compares a path with the other attempts of its account.
type Standing int

// The standings.
const (
	Latest     Standing = iota // also if the path has no account
	Superseded                 // by a later attempt
	Unordered                  // there are several attempts, and a date is unreadable
)

// Standings returns the standing of each of a download's paths.
func Standings(paths []string) []Standing {
	uploaders := make([]Uploader, len(paths))
	attempts := make([]Attempt, len(paths))
	latest := map[Uploader]Attempt{}
	unordered := map[Uploader]bool{}
	for i, path := range paths {
		u := UploaderOf(path)
		u.Name = "" // a student can change it between attempts
		a := AttemptOf(path)
		best, seen := latest[u]
		if seen && a != best && a.unreadable+best.unreadable != "" {
			unordered[u] = true
		}
		if !seen || a.at.After(best.at) {
			latest[u] = a
		}
		uploaders[i] = u
		attempts[i] = a
	}
	standings := make([]Standing, len(paths))
	for i, u := range uploaders {
		if unordered[u] {
			standings[i] = Unordered
		} else if attempts[i] != latest[u] {
			standings[i] = Superseded
		}
	}
	return standings
}
