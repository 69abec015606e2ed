package test

import "time"

// days are flags of serve, so that nothing that is compared holds on the day of its recording only: today, in a year, and
// the last second of a 29 February that is not today's. Each kubectl has one of them.
func days() []string {
	now := time.Now().UTC()
	leap := time.Date(now.Year(), 2, 29, 23, 59, 59, 0, time.UTC)
	for year := now.Year(); leap.Month() != time.February || leap.Before(now.AddDate(0, 0, 1)); year++ {
		leap = time.Date(year, 2, 29, 23, 59, 59, 0, time.UTC)
	}
	return []string{"", "--clock=" + now.AddDate(1, 0, 0).Format(time.RFC3339), "--clock=" + leap.Format(time.RFC3339)}
}
