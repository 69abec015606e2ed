package kubelet_test

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"kuberow/api/encryption"
)

const keyFile = `{apiVersion: apiserver.config.k8s.io/v1, kind: EncryptionConfiguration, resources: [
  {resources: [secrets], providers: [{aescbc: {keys: [{name: k, secret: MDEyMzQ1Njc4OWFiY2RlZg==}]}}]}]}`

func TestMessagesHideEncryptedSecrets(t *testing.T) {
	config, err := encryption.Parse([]byte(keyFile))
	if err != nil {
		t.Fatal(err)
	}
	const failure = "exec: {command: [sh, -c, 'echo $PW; false']}"
	for name, container := range map[string]string{
		"start error":         "command: [$(PW)]",
		"subPath":             sleeper + "volumeMounts: [{name: v, mountPath: /v, subPathExpr: /$(PW)}]",
		"termination message": shell("echo $PW >/dev/termination-log"),
		"message from log":    shell("echo $PW; false") + ", terminationMessagePolicy: FallbackToLogsOnError",
		"earlier value":       sleeper + "readinessProbe: {" + failure + ", initialDelaySeconds: 30}",
	} {
		t.Run(name, func(t *testing.T) {
			for _, encrypts := range []bool{false, true} {
				s := startPod(t, false, fromSecret+container, emptyDir+", restartPolicy: Always")
				if encrypts {
					s.cluster.Encryption = &encryption.Keys{}
					s.cluster.Encryption.Set(config)
				}
				var stored strings.Builder
				for _, value := range []string{`hunter"2`, "changed"} {
					s.putSecret("PW", value)
					for range 20 {
						s.run(time.Second)
						stored.WriteString(statusText(t, s.pod("p")))
					}
				}
				stored.WriteString(strings.Join(s.events, "\n"))
				if strings.Contains(stored.String(), "hunter") == encrypts {
					t.Errorf("with encryption %v, the kubelet wrote %.3000s", encrypts, stored.String())
				}
			}
		})
	}
}

func statusText(t *testing.T, pod *corev1.Pod) string {
	text, err := json.Marshal(pod.Status)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestOutputIsHiddenWhileASecretIsUnreadable(t *testing.T) {
	s := startPod(t, false, fromSecret+shell("sleep 9; echo $PW >/dev/termination-log"), "")
	s.putSecret("PW", "hunter2")
	s.run(0)
	s.failReads(secrets, errNoKey)
	s.run(time.Minute)
	s.expect(s.state(), `^Completed \(hidden\)$`)
}

func TestProbeOutputIsHiddenWhileAnySecretIsUnreadable(t *testing.T) {
	s := startPod(t, false, sleeper+`envFrom: [{secretRef: {name: s}}, {secretRef: {name: t, optional: true}}],
		readinessProbe: {exec: {command: [sh, -c, 'echo $PW; false']}, initialDelaySeconds: 5}`, "")
	s.putSecret("PW", "hunter2")
	s.run(0)
	s.k.Reader = unreadableName{s.world, "s"}
	s.run(5 * time.Second)
	s.expectEvent(`probe failed: \(hidden\)`)
}

// unreadableName cannot get the objects of one name.
type unreadableName struct {
	*world
	name string
}

func (r unreadableName) Get(
	ctx context.Context, gr schema.GroupResource, namespace, name string,
) (runtime.Object, error) {
	if name == r.name {
		return nil, errNoKey
	}
	return r.world.Get(ctx, gr, namespace, name)
}

func TestValuesOfFourCharactersAreHidden(t *testing.T) {
	for value, want := range map[string]string{"abc": "abc", "abcd": "hidden"} {
		s := startPod(t, false, fromSecret+shell("echo $PW >/dev/termination-log"), "")
		s.cluster.Encryption = &encryption.Keys{}
		s.cluster.Encryption.Set(must(encryption.Parse([]byte(keyFile))))
		s.putSecret("PW", value)
		s.run(time.Second)
		s.expect(s.state(), want)
	}
}
