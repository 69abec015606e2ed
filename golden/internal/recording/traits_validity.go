package recording

import (
	"fmt"
	"slices"
	"time"

	"kuberow/golden/internal/varying"
)

// These are the traits of generated certificates and of expiry dates.
const (
	lifetimeTrait = "the certificate is valid for about %g hours"
	offsetTrait   = "the time is about %g hours from now"
	periodUnit    = 15 * time.Minute
)

// periods returns a trait if each run's value ends equally long after that run, and so is not a fixed date.
func periods(samples []line) []string {
	var traits []string
	var ends []int64
	for _, l := range samples {
		trait, end := period(l)
		if trait == "" || slices.Contains(ends, end.Unix()) {
			return nil
		}
		traits = append(traits, trait)
		ends = append(ends, end.Unix())
	}
	if !varying.Agree(traits) {
		return nil
	}
	return traits[:1]
}

func period(l line) (trait string, end time.Time) {
	if c := certificate(l); c != nil {
		if c.NotBefore.Before(l.masker.clock.From.AddDate(0, 0, -2)) { // from a fixed start, the lifetime keeps growing
			return "", end
		}
		return fmt.Sprintf(lifetimeTrait, c.NotAfter.Sub(c.NotBefore).Round(periodUnit).Hours()), c.NotAfter
	}
	end, err := time.Parse(time.RFC3339, l.raw)
	if err != nil {
		return "", end
	}
	clock := l.masker.clock
	offset := end.Sub(clock.To).Round(periodUnit)
	read := end.Add(-offset).Unix()
	isRound := clock.From.Unix() <= read && read <= clock.To.Unix()
	isLongRun := clock.To.Sub(clock.From) > periodUnit/2 // then an early reading looks like an offset
	if !isRound || isLongRun || offset == 0 || offset == zoneOffset(end) || clock.Stamps[end.Unix()] {
		return "", end
	}
	return fmt.Sprintf(offsetTrait, offset.Hours()), end
}

// zoneOffset is the error of a template that appends a literal "Z" to the local time.
func zoneOffset(t time.Time) time.Duration {
	_, seconds := t.Local().Zone()
	return time.Duration(seconds) * time.Second
}

// currentPeriod describes a value for a report, whether or not the runs would agree on it.
func currentPeriod(got line) []string {
	if c := certificate(got); c != nil {
		return []string{fmt.Sprintf(lifetimeTrait, c.NotAfter.Sub(c.NotBefore).Round(periodUnit).Hours())}
	}
	if end, err := time.Parse(time.RFC3339, got.raw); err == nil {
		return []string{fmt.Sprintf(offsetTrait, end.Sub(got.masker.clock.To).Round(periodUnit).Hours())}
	}
	return nil
}

func hasPeriod(got line, trait string) bool {
	if c := certificate(got); c != nil {
		return isAbout(trait, lifetimeTrait, c.NotAfter.Sub(c.NotBefore), 0)
	}
	end, err := time.Parse(time.RFC3339, got.raw)
	if err != nil {
		return false
	}
	clock := got.masker.clock
	offset := end.Sub(clock.To)
	running := clock.To.Sub(clock.From)
	return isAbout(trait, offsetTrait, offset, running) || isAbout(trait, offsetTrait, offset-zoneOffset(end), running)
}

// isAbout reports whether a trait names a period from d to d+spread. Its margin allows for rounding, daylight saving
// time and the lengths of months.
func isAbout(trait, format string, d, spread time.Duration) bool {
	var hours float64
	_, err := fmt.Sscanf(trait, format, &hours)
	margin := (periodUnit + d.Abs()/8).Hours()
	return err == nil && d.Hours()-margin <= hours && hours <= d.Hours()+spread.Hours()+margin
}
