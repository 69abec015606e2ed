//go:build unix

package lifecycle

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"kuberow/test/e2e"
)

// owned returns the docker flag that selects the objects of a container's cluster.
func owned(id string) string {
	cluster := run("docker", "inspect", `--format={{index .Config.Labels "kuberow.dev/cluster"}}`, id)
	return "--filter=label=kuberow.dev/cluster=" + strings.TrimSpace(cluster)
}

// containerID waits until the selected pod's status has the container, and returns its ID.
func (c *cluster) containerID(pod, name string) string {
	query := "get pods " + pod + ` -o jsonpath={..initContainerStatuses[?(@.name=="` + name + `")].containerID}` +
		`{..containerStatuses[?(@.name=="` + name + `")].containerID}`
	c.await("docker://", query)
	return strings.TrimPrefix(c.kubectl(query), "docker://")
}

// finishJobsUnseen starts the Jobs, kills the server, and then lets two of them finish. It returns owned's flag.
func (c *cluster) finishJobsUnseen() (filter string) {
	c.create("jobs.yaml")
	c.await("started", "logs job/late")
	var ids []string
	for _, job := range []string{"succeeds", "fails"} {
		c.await("started", "logs -c work job/"+job)
		ids = append(ids, c.containerID("-l job-name="+job, "work"))
	}
	c.Kill()
	for _, id := range ids {
		want(c.t, run("docker", "kill", "--signal=USR1", id), id)
		wantNo(c.t, run("docker", "wait", id), "exit status")
	}
	return owned(ids[0])
}

// awaitResults checks the Jobs that had finished. A container that ran again would wait for its signal forever.
func (c *cluster) awaitResults() {
	c.t.Helper()
	c.await("Complete", "get job succeeds")
	c.await("Failed", "get job fails")
	const result = " -o jsonpath={..restartCount}/{..state.terminated.exitCode}/{..state.terminated.message}"
	want(c.t, c.kubectl("get pods -l job-name=succeeds"+result), "/seeded")
	want(c.t, c.kubectl("get pods -l job-name=fails"+result), "0 0/3/")
}

func TestAFinishedJobNeverRunsAgain(t *testing.T) {
	setUp(t)
	for _, commands := range []string{"stop", "down", "stop stop down down stop"} {
		t.Run(commands, func(t *testing.T) {
			c := newCluster(t).serve()
			filter := c.finishJobsUnseen()
			for command := range strings.FieldsSeq(commands) {
				wantNo(t, c.kuberow(command), "exit status")
			}
			e2e.Must(t, os.Rename(c.dir, c.dir+"-moved"))
			c.dir += "-moved"
			c.serve().awaitResults()
			c.await("Complete", "get job late")

			t.Log("the records go with their pods")
			want(t, c.kubectl("delete jobs --all"), "deleted")
			eventually(t, "[location persistent-volume]", func() string { // the latter is the node's disk
				roles := run("docker", "volume", "ls", filter, `--format={{.Label "kuberow.dev/role"}}`)
				return fmt.Sprint(slices.Sorted(strings.FieldsSeq(roles)))
			})
		})
	}
}
