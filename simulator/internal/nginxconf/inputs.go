package nginxconf

import "slices"

// inputs is everything that determined a Config.
type inputs struct {
	command Command
	files   []file
	globs   []glob
}

type file struct{ name, text string }

type glob struct {
	dir, pattern string
	matches      []string
}

// IsCurrent reports whether Load would return the same configuration again. It costs much less.
func (c *Config) IsCurrent(options Options) bool {
	fileChanged := func(f file) bool {
		text, err := options.Files.Read(f.name)
		return err != nil || text != f.text
	}
	globChanged := func(g glob) bool {
		matches, err := options.Files.Match(g.dir, g.pattern)
		return err != nil || !slices.Equal(matches, g.matches)
	}
	return c.inputs.command == options.Command &&
		!slices.ContainsFunc(c.inputs.files, fileChanged) && !slices.ContainsFunc(c.inputs.globs, globChanged)
}
