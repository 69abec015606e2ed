package tables

// Names, addresses and creation times differ between objects that are otherwise alike. A column that only passes such
// a field on is evaluated here, from its SQL, so that the field does not keep objects from sharing the other columns.

import (
	"bytes"
	"encoding/json"
	"strconv"
	"strings"
	"sync"
	"time"
)

// A direct computes an expression from the fields that a pruner took. The cell is a string as json.Marshal encodes it,
// or nil for NULL. ok is false if a field has any other value: then SQLite has to render the row.
type direct func(taken [][]byte) (cell []byte, ok bool)

// directForms are the expressions that a directCompiler knows, apart from strings, columns of o and coalesce.
var directForms = sync.OnceValue(func() (forms struct{ field, objectField, ifValid, nullIf, since []term }) {
	forms.field = parseTerms("json_extract(o.value, ?)")
	forms.objectField = parseTerms("json_extract(shown.value, ?)")
	forms.ifValid = parseTerms("iif(shown.id IS NULL, ?, ?)")
	forms.nullIf = parseTerms("nullif(?, ?)")
	forms.since = parseTerms(markSQL + "?) AS INTEGER) AS d))")
	return forms
})

// A directCompiler translates expressions, and collects the fields that they need.
type directCompiler struct {
	object map[string][]term // the columns of the view object
	take   *part             // has slot 0
	slots  int               // the highest slot in use
}

// compile returns nil for an expression that only SQLite can evaluate.
func (c *directCompiler) compile(terms []term) direct {
	forms := directForms()
	if literal, ok := stringLiteral(terms); ok {
		cell, _ := json.Marshal(literal) // strings always encode
		return func([][]byte) ([]byte, bool) { return cell, true }
	}
	if len(terms) == 1 && terms[0].table == "o" {
		return c.compile(c.object[terms[0].text])
	}
	if len(terms) == 2 && terms[0].is("coalesce") {
		return c.apply(firstNotNull, splitTerms(terms[1].group, ","))
	}
	if args, ok := matchTerms(forms.nullIf, terms); ok {
		return c.apply(nullIfEqual, args)
	}
	if args, ok := matchTerms(forms.since, terms); ok {
		return c.apply(markTime, args)
	}
	if args, ok := matchTerms(forms.ifValid, terms); ok {
		return c.compile(args[1]) // the pruner has validated the object
	}
	for _, form := range [][]term{forms.field, forms.objectField} {
		if args, ok := matchTerms(form, terms); ok {
			return c.field(args[0])
		}
	}
	return nil
}

func (c *directCompiler) apply(function func(args []direct) direct, args [][]term) direct {
	compiled := make([]direct, len(args))
	for i, arg := range args {
		compiled[i] = c.compile(arg)
		if compiled[i] == nil {
			return nil
		}
	}
	return function(compiled)
}

func (c *directCompiler) field(path []term) direct {
	steps, ok := literalPath(path)
	if !ok {
		return nil
	}
	field := c.take
	for _, step := range steps {
		field = field.addChild(step)
		if field.slot == 0 {
			c.slots++
			field.slot = c.slots
		}
	}
	return func(taken [][]byte) ([]byte, bool) {
		raw := taken[field.slot]
		if raw == nil || string(raw) == "null" {
			return nil, true
		}
		return raw, raw[0] == '"' && !bytes.ContainsFunc(raw, mayBeEncodedDifferently)
	}
}

func mayBeEncodedDifferently(r rune) bool {
	return r > '~' || r == '\\' || r == '<' || r == '>' || r == '&'
}

func firstNotNull(args []direct) direct {
	return func(taken [][]byte) ([]byte, bool) {
		for _, arg := range args {
			if cell, ok := arg(taken); cell != nil || !ok {
				return cell, ok
			}
		}
		return nil, true
	}
}

func nullIfEqual(args []direct) direct {
	return func(taken [][]byte) ([]byte, bool) {
		cell, cellOK := args[0](taken)
		other, otherOK := args[1](taken)
		if bytes.Equal(cell, other) {
			cell = nil
		}
		return cell, cellOK && otherOK
	}
}

// markTime is markSQL for a timestamp in whole seconds and UTC. SQLite has its own rules for other forms.
func markTime(args []direct) direct {
	return func(taken [][]byte) ([]byte, bool) {
		timestamp, ok := args[0](taken)
		cell := append(make([]byte, 0, 32), '"')
		cell = append(cell, mark...)
		if timestamp != nil {
			text := strings.Trim(string(timestamp), `"`)
			at, err := time.Parse(time.RFC3339, text)
			ok = ok && err == nil && len(text) == len("2006-01-02T15:04:05Z") && at.Unix() >= 0
			cell = strconv.AppendInt(cell, at.Unix(), 10)
		}
		return append(cell, `;"`...), ok
	}
}
