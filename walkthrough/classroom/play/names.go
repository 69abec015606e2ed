package play

import (
	"cmp"
	"context"
	"crypto/sha256"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/jmoiron/sqlx"

	"kuberow/internal/base/screen"
	"kuberow/walkthrough/internal/sqlquery"
)

// Names are words of an exercise that differ from attempt to attempt, so that nobody can copy a neighbour's answer.
type Names map[string]NameSource

// NameSource is what may stand for a word: one of a list, or what the first cell of a query says.
type NameSource struct {
	OneOf []string
	Query string
}

// UnmarshalJSON reads a list or a text.
func (s *NameSource) UnmarshalJSON(text []byte) error {
	if json.Unmarshal(text, &s.Query) == nil {
		return nil
	}
	if err := json.Unmarshal(text, &s.OneOf); err != nil || len(s.OneOf) == 0 {
		return fmt.Errorf("names: %s: expected a list of words or an SQL query", text)
	}
	return nil
}

// Chosen is what the words mean in one attempt.
type Chosen struct {
	names Names
	words map[string]string
	files []*sqlx.DB
	err   error
}

// Choose gives each word that has a list another one of it, no two alike: the same for the same seed. Without a seed the words
// stay. Queries are asked when their word is first needed, of one file after the other until there is an answer, which is kept.
func (n Names) Choose(seed string, files ...*sqlx.DB) *Chosen {
	c := &Chosen{names: n, words: map[string]string{}, files: files}
	for _, word := range slices.Sorted(maps.Keys(n)) {
		free := slices.DeleteFunc(slices.Clone(n[word].OneOf), func(w string) bool { return slices.Contains(slices.Collect(maps.Values(c.words)), w) })
		switch {
		case n[word].Query != "":
		case seed == "" || len(free) == 0:
			c.words[word] = word
		default:
			c.words[word] = free[int(sha256.Sum256([]byte(seed + " " + word))[0])%len(free)]
		}
	}
	return c
}

// On gives the same words for another database, such as a fork of the first.
func (c *Chosen) On(files ...*sqlx.DB) *Chosen {
	return &Chosen{names: c.names, words: maps.Clone(c.words), files: files}
}

// Words returns the replacements that have been chosen so far.
func (c *Chosen) Words() map[string]string { return maps.Clone(c.words) }

// Restore continues with the replacements that [Chosen.Words] returned.
func (n Names) Restore(words map[string]string, files ...*sqlx.DB) *Chosen {
	c := n.Choose("", files...)
	maps.Copy(c.words, words)
	return c
}

// Replace puts them into a text. A word whose query finds nothing yet stays.
func (c *Chosen) Replace(text string) string { return c.ReplaceContext(context.Background(), text) }

// queryTimeout bounds the query for one name.
const queryTimeout = 30 * time.Second

// ReplaceContext is Replace with a context that interrupts the queries.
func (c *Chosen) ReplaceContext(ctx context.Context, text string) string {
	var out strings.Builder
	longest := slices.SortedFunc(maps.Keys(c.names), func(a, b string) int { return len(b) - len(a) })
	for before := ' '; text != ""; {
		word := ""
		if !wordy(before) {
			word = first(longest, text)
		}
		if word == "" {
			r, size := utf8.DecodeRuneInString(text)
			out.WriteString(text[:size])
			before, text = r, text[size:]
			continue
		}
		out.WriteString(screen.Escape(c.meaning(ctx, word))) // names are printed, and may come from the cluster
		before, text = 'a', text[len(word):]
	}
	return out.String()
}

// codeOrAddress matches code, in which an address is part of a command, or else a web address and its host.
var codeOrAddress = regexp.MustCompile("(?s)```.*?```|`[^`]*`|" + `(\]\()?https?://([^\s/)>]+)[^\s)>]*`)

// ReplaceMarkdown is ReplaceContext for prose. It leaves links as they are, and other addresses unless their host
// has one of the words.
func (c *Chosen) ReplaceMarkdown(ctx context.Context, text string) string {
	var out strings.Builder
	done := 0
	for _, m := range codeOrAddress.FindAllStringSubmatchIndex(text, -1) {
		isLink, isAddress := m[2] >= 0, m[4] >= 0
		if isLink || isAddress && c.ReplaceContext(ctx, text[m[4]:m[5]]) == text[m[4]:m[5]] {
			out.WriteString(c.ReplaceContext(ctx, text[done:m[0]]) + text[m[0]:m[1]])
			done = m[1]
		}
	}
	return out.String() + c.ReplaceContext(ctx, text[done:])
}

// Err is what went wrong with a query, if anything did: a fault of the exercise, not of who does it.
func (c *Chosen) Err() error { return c.err }

// first is the one of the words with which the text begins, and that ends there.
func first(words []string, text string) string {
	for _, w := range words {
		if after, ok := strings.CutPrefix(text, w); ok {
			if next, _ := utf8.DecodeRuneInString(after); after == "" || !wordy(next) {
				return w
			}
		}
	}
	return ""
}

func wordy(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) }

func (c *Chosen) meaning(ctx context.Context, word string) string {
	if known, ok := c.words[word]; ok {
		return known
	}
	if errors.Is(c.err, context.DeadlineExceeded) { // do not wait again for each occurrence
		return word
	}
	c.words[word] = word // a query that names its own word means that word
	query := c.ReplaceContext(ctx, c.names[word].Query)
	delete(c.words, word)
	for _, db := range c.files {
		var cell string
		err := sql.ErrNoRows
		if db != nil {
			cell, err = queryName(ctx, db, query)
		}
		if err == nil {
			c.words[word] = cell
			return cell
		}
		if !errors.Is(err, sql.ErrNoRows) {
			if c.err == nil && ctx.Err() == nil {
				c.err = fmt.Errorf("resolve name %s: %w; each entry of names must be a list of words or an SQL query", word, err)
			}
			return word
		}
	}
	return word
}

// queryName returns the only cell of the first row, or sql.ErrNoRows if there is none or it is NULL.
func queryName(ctx context.Context, db *sqlx.DB, query string) (name string, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	found := false
	err = sqlquery.Read(ctx, db.DB, query, sqlquery.Limits{Rows: 1}, func(rows *sql.Rows) error {
		if found = rows.Next(); !found {
			return nil
		}
		var cell sql.NullString
		err := rows.Scan(&cell)
		name = cell.String
		found = cell.Valid
		return err
	})
	if err == nil && !found {
		err = sql.ErrNoRows
	}
	return name, cmp.Or(ctx.Err(), err)
}
