package lesson

import "fmt"

// Checksum returns a hash of the lesson's files, prose included.
func (l *Lesson) Checksum() string { return l.checksum }

// AdoptAttempts lets l resume the attempts that an earlier release saved for an earlier text of it. Those record only
// that text's [Lesson.Checksum], so the caller must know that the two texts differ only in their prose.
func (l *Lesson) AdoptAttempts(checksum string) error {
	for _, s := range savedAttempts(attemptsDir()) {
		if s.Lesson != l.id() || s.Identity != "" || s.Checksum != checksum {
			continue
		}
		s.Identity = l.identity
		if err := attemptFile.Write(s.dir, s); err != nil {
			return fmt.Errorf("update the saved attempt: %w", err)
		}
	}
	return nil
}
