package kernel

import "time"

// RunIn runs a command in another container with p's standard streams, as ssh does, and returns its status.
// If that command is abandoned as not simulated, so is p's.
func (p *Process) RunIn(c *Container, args []string) (int, error) {
	remote, err := c.Start(Command{Args: args, Stderr: p.session.stderr})
	if err != nil {
		return 0, err
	}
	for fd := range 3 {
		remote.SetFile(fd, p.File(fd))
	}
	if terminal := p.Terminal(0); terminal != nil {
		defer terminal.SetForeground(terminal.foreground)
	}
	p.remote = remote
	status := p.Join(remote)
	p.remote = nil
	if cause := remote.exit.NotSimulated; cause != nil {
		p.abandon(cause)
	}
	return status, nil
}

// due returns when the process or its remote command continues by itself, or zero.
func (p *Process) due() time.Time {
	switch {
	case p.timer.position > 0:
		return p.timer.at
	case p.remote != nil:
		return p.remote.Next()
	}
	return time.Time{}
}
