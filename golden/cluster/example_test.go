package cluster_test

import (
	"context"
	"fmt"
	"log"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"

	"kuberow/golden/cluster"
)

// This example starts a temporary cluster, writes to it with client-go, and reads the result with SQL.
func Example() {
	ctx := context.Background()
	config := cluster.DefaultConfig()
	config.Ephemeral = true // a temporary data directory, which Stop removes
	config.SecurePort = 0   // any free port
	config.ContainerRuntime = "simulated"
	running, err := cluster.Start(ctx, config)
	check(err)
	defer func() { check(running.Stop()) }()

	restConfig, err := clientcmd.BuildConfigFromFlags("", running.Kubeconfig())
	check(err)
	hello := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: "hello"}}
	client := kubernetes.NewForConfigOrDie(restConfig)
	_, err = client.CoreV1().ConfigMaps("default").Create(ctx, hello, metav1.CreateOptions{})
	check(err)

	var verb, key string
	row := running.Database().QueryRow(`SELECT verb, key FROM history WHERE object = 'configmaps/default/hello'`)
	check(row.Scan(&verb, &key))
	fmt.Println(verb, key)
	// Output: create /registry/configmaps/default/hello
}

func check(err error) {
	if err != nil {
		log.Panic(err)
	}
}
