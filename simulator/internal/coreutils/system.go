package coreutils

import (
	"slices"
	"strings"
)

func env(c *command) {
	vars := choose(c.Has("i") || c.accept("-"), nil, slices.Clone(c.Env))
	unset := func(name string) {
		c.Work(len(vars))
		prefix := name + "="
		vars = slices.DeleteFunc(vars, func(pair string) bool { return strings.HasPrefix(pair, prefix) })
	}
	for _, name := range c.All("u") {
		unset(name)
	}
	for len(c.args) > 0 && strings.Contains(c.args[0], "=") {
		name, _, _ := strings.Cut(c.args[0], "=")
		unset(name)
		vars = append(vars, c.shift())
	}
	c.Env = vars
	if len(c.args) > 0 {
		c.status = c.Exec(c.args)
	} else {
		printenv(c)
	}
}

func printenv(c *command) {
	if len(c.args) == 0 && c.Container.UnknownImage {
		c.Assume("the list of the image's variables")
	}
	for _, pair := range choose(len(c.args) == 0, c.Env, nil) {
		c.println(pair)
	}
	for _, name := range c.args {
		c.Work(len(c.Env))
		prefix := name + "="
		if slices.ContainsFunc(c.Env, func(pair string) bool { return strings.HasPrefix(pair, prefix) }) {
			c.AssumeSetting(name)
			c.println(c.Getenv(name))
		} else {
			c.AssumeUnset(name)
			c.status = 1
		}
	}
}

func busybox(c *command) {
	if len(c.args) == 0 {
		c.unsupported("without an applet")
	}
	c.status = c.Exec(c.args)
}

func which(c *command) {
	for _, name := range c.args {
		c.Work(fileCost + len(c.Env))
		switch file, err := c.LookPath(name, c.Getenv("PATH")); {
		case err == nil:
			c.println(file)
		case c.Container.UnknownImage:
			c.NotSimulated("the program %s", name)
		default:
			c.status = 1
		}
	}
}

func hostname(c *command) {
	c.atMost(0)
	name := c.Container.Hostname
	if c.Has("s") {
		name, _, _ = strings.Cut(name, ".")
	}
	if len(c.Given) == 0 || c.Has("s") {
		c.println(name)
		return
	}
	hosts, _ := c.ReadFile("/etc/hosts") // without the file, the name is unknown
	for line := range strings.Lines(string(hosts)) {
		if fields := strings.Fields(line); slices.Index(fields, name) > 0 && line[0] != '#' {
			_, domain, _ := strings.Cut(fields[1], ".")
			c.println(choose(c.Has("i"), fields[0], choose(c.Has("d"), domain, fields[1])))
			return
		}
	}
	c.fatal("%s: Unknown host", name)
}

func uname(c *command) {
	var words []string
	for i, word := range []string{"Linux", c.Container.Hostname, "6.0.0-simulated", "x86_64"} {
		byDefault := i == 0 && len(c.Given) == 0
		if byDefault || c.Has("a") || c.Has("snrm"[i:i+1]) {
			words = append(words, word)
		}
	}
	c.println(strings.Join(words, " "))
}

func tty(c *command) {
	c.status = choose(c.Terminal(0) == nil, 1, 0)
	c.println(choose(c.status == 0, "/dev/tty", "not a tty"))
}
