package classdb

import "crypto/rand"

// Class has the rows that describe the class as a whole.
type Class tables

// SetEnrolling decides whether new students can join with the code.
func (c Class) SetEnrolling(enrolling bool) error {
	_, err := c.db.Exec(`UPDATE class SET enrolling = ?`, enrolling)
	return err
}

// ReplaceCode returns the new code.
func (c Class) ReplaceCode() (string, error) {
	code := newCode()
	_, err := c.db.Exec(`UPDATE class SET code = ?`, code)
	return code, err
}

// ReplaceTeacherKey returns the new key.
func (c Class) ReplaceTeacherKey() (string, error) {
	key := rand.Text()
	_, err := c.db.Exec(`UPDATE class SET teacher_key = ?`, key)
	return key, err
}

// Flags returns the JSON of the last start's flags, or nil. They are unknown if an earlier release served the class.
func (c Class) Flags() (text []byte, unknown bool, err error) {
	found, err := getOptional(c.db, &text, `SELECT flags FROM class_flags`)
	if err == nil && !found {
		err = c.db.Get(&unknown, `SELECT EXISTS (SELECT 1 FROM student)`) // or else its first start failed
	}
	return text, unknown, err
}

// SetFlags takes JSON.
func (c Class) SetFlags(text []byte) error {
	_, err := c.db.Exec(`INSERT OR REPLACE INTO class_flags (id, flags) VALUES (1, ?)`, string(text))
	return err
}
