package varying

import (
	"crypto/pbkdf2"
	"crypto/sha256"
	"fmt"
)

// saltRounds take about a millisecond, and a chart can have a thousand secret settings.
const saltRounds = 4096

// SaltedSecret returns what a file with the salt has in place of a secret's unsalted placeholder.
//
// Anyone with the file can test guesses against its hashes, as a test does. A salt and PBKDF2 make that slow, and rule
// out precomputed tables.
func SaltedSecret(salt, placeholder string) string {
	key, _ := pbkdf2.Key(sha256.New, placeholder, []byte(salt), saltRounds, sha256.Size) // the length is valid
	return fmt.Sprintf("<secret %.6x>", key)
}
