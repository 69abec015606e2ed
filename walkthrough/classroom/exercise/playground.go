package exercise

import (
	"context"
	"errors"

	"kuberow/internal/base/screen"
	"kuberow/server"
	"kuberow/walkthrough/classroom/lab"
	"kuberow/walkthrough/classroom/play"
)

const playgroundKind Kind = "playground"

// Every class has the playground, so no argument names it.
var playgrounds = kind{
	name: playgroundKind,
	open: func(context.Context, string) (Exercise, error) { return playground{}, nil },
}

const playgroundText = "# Playground\n\nThis cluster is yours, and nothing in it is graded. It has three nodes, and " +
	"its pods are simulated. To begin, create a Deployment and look at the writes that it causes. " +
	"`k` is short for `kubectl`, `kuberow sql` queries the cluster's database, and `kuberow --help` lists more tools."

// playground is an empty cluster without a task.
type playground struct{}

func (playground) Name() Name { return Name{playgroundKind, "playground"} }

func (playground) Title() string { return "Playground" }

func (playground) Run(ctx context.Context, _ string) error {
	ctx, stop := play.Attended(ctx)
	defer stop()
	d, err := play.Open(ctx, play.Options{
		Dir: "playground", PodSimulation: server.SimulateFull,
		Config: func(c *server.Config) { c.Interactive = true },
	})
	if err != nil {
		return err
	}
	task := func(_ context.Context, r play.Request) play.Reply {
		first := r.Screen.Paint(screen.Typed, "kubectl create deployment web --image=nginx")
		return play.Reply{Text: r.Screen.Markdown(playgroundText) + first}
	}
	err = d.Terminal(ctx, play.Terminal{Prompt: "playground", Actions: play.Actions{play.Task: task}})
	return errors.Join(err, d.Close())
}

func (playground) Grader() (*lab.Lab, error) { return nil, nil }

func (playground) Handout([]byte) ([]byte, error) { return nil, nil }

func (playground) Edition() Edition { return Edition{} }

func (playground) Traits() Traits { return Traits{} }
