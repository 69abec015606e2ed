package runner

import (
	"html"
	"regexp"
	"strings"

	"mvdan.cc/sh/v3/syntax"
)

// shellBlock matches goldmark's output, in which the text has no "<".
var shellBlock = regexp.MustCompile(`<pre><code class="language-(console|sh|bash|shell)">([^<]*)</code></pre>`)

// markCommands turns the commands in code blocks into elements that the page makes clickable.
func markCommands(page string) string {
	return shellBlock.ReplaceAllStringFunc(page, func(block string) string {
		match := shellBlock.FindStringSubmatch(block)
		text := strings.TrimRight(html.UnescapeString(match[2]), "\n")
		isTranscript := match[1] == "console" || strings.HasPrefix(text, "$ ")
		if isTranscript {
			return transcriptHTML(strings.Split(text, "\n"))
		}
		return commandHTML(text)
	})
}

func commandHTML(command string) string {
	return `<pre class="command">` + html.EscapeString(command) + "</pre>"
}

// transcriptHTML separates the commands, which follow "$ ", from their output.
func transcriptHTML(lines []string) string {
	var b strings.Builder
	for len(lines) > 0 {
		if strings.HasPrefix(lines[0], "$ ") {
			var command string
			command, lines = cutCommand(lines)
			b.WriteString(commandHTML(command))
			continue
		}
		end := 1
		for end < len(lines) && !strings.HasPrefix(lines[end], "$ ") {
			end++
		}
		if output := strings.Trim(strings.Join(lines[:end], "\n"), "\n"); output != "" {
			b.WriteString("<pre><code>" + html.EscapeString(output) + "</code></pre>")
		}
		lines = lines[end:]
	}
	return b.String()
}

// cutCommand returns the first command, with the lines that a backslash, a quote or a here-document adds to it.
func cutCommand(lines []string) (command string, rest []string) {
	command = strings.TrimPrefix(lines[0], "$ ")
	rest = lines[1:]
	for len(rest) > 0 && !strings.HasPrefix(rest[0], "$ ") && continues(command) {
		command += "\n" + strings.TrimPrefix(rest[0], "> ")
		rest = rest[1:]
	}
	return command, rest
}

var hereDocument = regexp.MustCompile(`[^<]<<-? *['"]?(\w+)`)

func continues(command string) bool {
	if match := hereDocument.FindStringSubmatch(command); match != nil { // the parser accepts one without an end
		return !strings.HasSuffix(command, "\n"+match[1])
	}
	_, err := syntax.NewParser().Parse(strings.NewReader(command+"\n"), "")
	return syntax.IsIncomplete(err) || strings.HasSuffix(command, `\`)
}
