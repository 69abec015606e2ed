package runner

import (
	"html"
	"regexp"
	"strings"
)

var (
	// shellBlock matches goldmark's output, in which the text has no "<".
	shellBlock = regexp.MustCompile(`<pre><code class="language-(console|sh|bash|shell)">([^<]*)</code></pre>`)
	hereDoc    = regexp.MustCompile(`[^<]<<-? *['"]?(\w+)`)
)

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

// cutCommand returns the first command with its continuation lines and its here-document.
func cutCommand(lines []string) (command string, rest []string) {
	command = strings.TrimPrefix(lines[0], "$ ")
	for rest = lines[1:]; len(rest) > 0 && continues(command); rest = rest[1:] {
		command += "\n" + strings.TrimPrefix(rest[0], "> ")
	}
	return command, rest
}

func continues(command string) bool {
	if match := hereDoc.FindStringSubmatch(command); match != nil {
		return !strings.HasSuffix(command, "\n"+match[1])
	}
	return strings.HasSuffix(command, `\`)
}
