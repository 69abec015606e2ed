package simulator

import (
	"encoding/json"
	"time"

	"kuberow/simulator/internal/kernel"
)

// criStatus is the part of a container's status in the Container Runtime Interface that the simulator keeps.
type criStatus struct {
	ID       string `json:"id"`
	Metadata struct {
		Attempt int    `json:"attempt"`
		Name    string `json:"name"`
	} `json:"metadata"`
	State      string    `json:"state"`
	CreatedAt  time.Time `json:"createdAt"`
	StartedAt  time.Time `json:"startedAt"`
	FinishedAt time.Time `json:"finishedAt"`
	ExitCode   int32     `json:"exitCode"`
	Image      struct {
		Image string `json:"image"`
	} `json:"image"`
	Reason  string            `json:"reason"`
	Message string            `json:"message"`
	Labels  map[string]string `json:"labels"`
	LogPath string            `json:"logPath"`
}

// inspect is crictl inspect.
func (c *container) inspect(p *kernel.Process) int {
	pod := c.pod.spec
	status := criStatus{
		ID: c.hexID(), State: choose(c.running(), "CONTAINER_RUNNING", "CONTAINER_EXITED"),
		CreatedAt: c.Created.UTC(), StartedAt: c.Started.UTC(), FinishedAt: c.Finished.UTC(),
		ExitCode: c.ExitCode, Reason: c.Reason, Message: c.Message, LogPath: "/var/log/pods/" + c.logFile(),
		Labels: map[string]string{
			"io.kubernetes.container.name": c.Name, "io.kubernetes.pod.name": pod.Name,
			"io.kubernetes.pod.namespace": pod.Namespace, "io.kubernetes.pod.uid": string(pod.UID),
		},
	}
	status.Metadata.Attempt = c.Attempt
	status.Metadata.Name = c.Name
	status.Image.Image = c.Image
	text, err := json.MarshalIndent(map[string]criStatus{"status": status}, "", "  ")
	if err != nil {
		return p.Errorf("%v", err)
	}
	p.Printf("%s\n", text)
	// A scenario's check may look for one of these, and must not take its absence for a wrong answer.
	p.Missing("the info, mounts and resources of crictl inspect")
	p.Errorf("kuberow omits info, mounts and resources, which are not simulated")
	return 0
}
