package server

import (
	"testing"

	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

func TestRestartKeepsKubectlsChoices(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "tokens", "secret,alice,1\n")
	server := testConfig("data")
	server.TokenAuthFile = "tokens"
	c := mustStart(t, server)
	for _, step := range []struct {
		context, cluster, user, namespace string
		want                              string // after the restart
	}{
		{"kuberow", "kuberow", "admin", "shop", "admin in shop"},
		{"reader", "kuberow", "alice", "books", "alice in books"},
		{"kuberow", "kuberow", "alice", "shop", "alice in shop"},
		{"work", "elsewhere", "alice", "billing", "alice in shop"},
	} {
		must(t, c.Stop())
		config, err := clientcmd.LoadFromFile(c.Kubeconfig())
		must(t, err)
		config.AuthInfos["alice"] = &clientcmdapi.AuthInfo{Token: "secret"}
		config.Contexts[step.context] = &clientcmdapi.Context{
			Cluster: step.cluster, AuthInfo: step.user, Namespace: step.namespace,
		}
		config.CurrentContext = step.context
		must(t, clientcmd.WriteToFile(*config, c.Kubeconfig()))

		c = mustStart(t, server)
		review, err := clientOf(t, c).AuthenticationV1().SelfSubjectReviews().
			Create(t.Context(), &authenticationv1.SelfSubjectReview{}, metav1.CreateOptions{})
		must(t, err)
		config, err = clientcmd.LoadFromFile(c.Kubeconfig())
		must(t, err)
		namespace, _, err := clientcmd.NewDefaultClientConfig(*config, nil).Namespace()
		must(t, err)
		if got := review.Status.UserInfo.Username + " in " + namespace; got != step.want {
			t.Errorf("%+v: the client is %s", step, got)
		}
		if config.Contexts[step.context] == nil {
			t.Errorf("the context %s is gone", step.context)
		}
	}
}
