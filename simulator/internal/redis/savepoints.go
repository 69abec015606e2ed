package redis

import (
	"slices"
	"strconv"
	"strings"
	"time"
)

// A savePoint asks for a save once there are this many changes, and the last save is this old.
type savePoint struct {
	age     time.Duration
	changes int
}

// addSavePoints applies a save directive. The first one replaces the defaults, and an empty one removes all.
func (s *server) addSavePoints(value string) {
	if s.hasOwnSavePoints && value != "" {
		value = strings.TrimSpace(s.config["save"] + " " + value)
	}
	s.hasOwnSavePoints = true
	s.config["save"] = value
}

func parseSavePoints(setting string) (points []savePoint) {
	for pair := range slices.Chunk(strings.Fields(setting), 2) {
		// The setting has only digits, and a number that is too large becomes the largest.
		seconds, _ := strconv.ParseInt(pair[0], 10, 32)
		changes, _ := strconv.ParseInt(pair[1], 10, 32)
		points = append(points, savePoint{time.Duration(max(seconds, 1)) * time.Second, int(changes)})
	}
	return points
}

// scheduleSave follows each command, so an idle server needs no timer. It also retries a save that has failed.
func (s *server) scheduleSave() {
	s.cancelSave()
	if _, exited := s.Result(); exited {
		return
	}
	var waits []time.Duration
	for _, point := range s.savePoints {
		if s.changes >= max(point.changes, 1) {
			waits = append(waits, point.age-s.Monotonic().Sub(s.lastSave))
		}
	}
	if len(waits) == 0 {
		return
	}
	s.nextSave = s.Kernel().After(max(slices.Min(waits), 0), func() {
		if s.save() == ok {
			s.log("* DB saved on disk")
		}
	})
}

func (s *server) cancelSave() {
	if s.nextSave != nil {
		s.nextSave.Stop()
	}
}
