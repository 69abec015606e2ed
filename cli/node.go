package cli

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/jmoiron/sqlx"
	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/cert"
	bootstrapapi "k8s.io/cluster-bootstrap/token/api"

	"kuberow/internal/base/errno"
	"kuberow/server"
	"kuberow/server/datadir"
)

const (
	defaultTokenTTL = 24 * time.Hour
	joinGroup       = "system:bootstrappers:kubeadm:default-node-token"
	firstJoinAgent  = "kuberow serve"
	// controllerPatience is how long a controller gets to create or sign cluster-info.
	controllerPatience = 10 * time.Second
)

func nodeCommand() *cobra.Command {
	var dir string
	var ttl time.Duration
	add := &cobra.Command{
		Use: "add", Short: "Create a token and print the kubeadm join command that uses it",
		Long: `Create a bootstrap token and print the command that joins a machine to the cluster. Run that command as
root on a machine with a container runtime, kubelet and kubeadm. Any number of machines can use it until it expires.`,
		Example: "  kuberow node add\n  kuberow node add --ttl 15m",
		Args:    NoArgs,
		RunE: withDatabase(&dir, func(c *cobra.Command, db *sqlx.DB, _ []string) error {
			if ttl < time.Second {
				return Usage("--ttl=%s: must be at least 1s; tokens always expire", ttl)
			}
			if !datadir.HasRealNodes(c.Context(), db) {
				return errors.New("this cluster has virtual nodes, which serve --nodes sets; for real ones, start a " +
					"new cluster with --container-runtime none --advertise-address IP")
			}
			return addNode(c, dir, ttl)
		}),
	}
	serverDir(add.Flags(), &dir)
	add.Flags().DurationVar(&ttl, "ttl", defaultTokenTTL, "How long the token is valid")
	c := &cobra.Command{
		Use: "node", Short: "Add real machines to a cluster",
		Long: `Add real machines to a cluster that was started with --container-runtime none and --advertise-address.
To remove one, use kubectl drain and kubectl delete node, and run kubeadm reset on it.`,
		Example: "  kuberow node add",
		Args:    onlySubcommands("unknown node command %q; use add, or kubectl to list and delete nodes"),
		RunE:    func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(add)
	return c
}

// hasRealNodes is false if dir has no readable cluster.
func hasRealNodes(ctx context.Context, dir string) bool {
	db, err := datadir.OpenToRead(dir)
	if err != nil {
		return false
	}
	defer func() { _ = db.Close() }()
	return datadir.HasRealNodes(ctx, db)
}

func addNode(c *cobra.Command, dir string, ttl time.Duration) error {
	client, err := typedClientOf(dir, "kuberow node")
	if err != nil {
		return err
	}
	command, id, err := invite(c.Context(), client, ttl)
	switch {
	case errno.ConnectionRefused(err):
		return datadir.NotRunning(dir)
	case apierrors.IsNotFound(err):
		return errors.New("the ConfigMap kube-public/cluster-info does not exist; start the server with " +
			"--advertise-address and the controller kubeadm-config")
	case err != nil:
		return err
	}
	if awaitClusterInfo(c.Context(), client, bootstrapapi.JWSSignatureKeyPrefix+id) != nil {
		c.PrintErrln("kuberow: warning: cluster-info is not signed yet; kubeadm join waits for the bootstrap signer")
	}
	c.PrintErrf("Run this as root on the new machine. The token expires in %s.\n", shortDuration(ttl))
	_, err = fmt.Fprintln(c.OutOrStdout(), command)
	return err
}

// printFirstJoin prints a join command for a cluster that has no nodes yet. Later starts create no token unasked.
func printFirstJoin(ctx context.Context, running *server.Cluster, out io.Writer) error {
	if !server.AcceptsWorkers(running) {
		return nil
	}
	client, err := typedClientOf(running.DataDir(), firstJoinAgent)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 2*controllerPatience)
	defer cancel()
	nodes, err := client.CoreV1().Nodes().List(ctx, metav1.ListOptions{Limit: 1})
	if err != nil || len(nodes.Items) > 0 {
		return err
	}
	if err := running.Settled(ctx, running.Store().Revision()); err != nil { // cluster-info may have an old address
		return err
	}
	if err := awaitClusterInfo(ctx, client, bootstrapapi.KubeConfigKey); err != nil {
		return fmt.Errorf("wait for cluster-info: %w", err)
	}
	command, _, err := invite(ctx, client, defaultTokenTTL)
	if err == nil {
		_, err = fmt.Fprintf(out, "To add a machine that has a container runtime, kubelet and kubeadm, run this there "+
			"within %s:\n  %s\n", shortDuration(defaultTokenTTL), command)
	}
	return err
}

// shortDuration prints 24h in place of 24h0m0s.
func shortDuration(d time.Duration) string {
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(d.String())
}

func getClusterInfo(ctx context.Context, client kubernetes.Interface) (*corev1.ConfigMap, error) {
	maps := client.CoreV1().ConfigMaps(metav1.NamespacePublic)
	return maps.Get(ctx, bootstrapapi.ConfigMapClusterInfo, metav1.GetOptions{})
}

func awaitClusterInfo(ctx context.Context, client kubernetes.Interface, key string) error {
	return wait.PollUntilContextTimeout(ctx, 20*time.Millisecond, controllerPatience, true,
		func(ctx context.Context) (bool, error) {
			info, err := getClusterInfo(ctx, client)
			return err == nil && info.Data[key] != "", nil
		})
}

// invite creates a bootstrap token, and returns the join command and the token's ID.
func invite(ctx context.Context, client kubernetes.Interface, ttl time.Duration) (command, id string, err error) {
	info, err := getClusterInfo(ctx, client)
	if err != nil {
		return "", "", err
	}
	endpoint, caHash, err := describeServer(info.Data[bootstrapapi.KubeConfigKey])
	if err != nil {
		return "", "", fmt.Errorf("read the ConfigMap kube-public/cluster-info: %w", err)
	}
	random := strings.ToLower(rand.Text())
	id = random[:bootstrapapi.BootstrapTokenIDBytes]
	secret := random[len(id):][:bootstrapapi.BootstrapTokenSecretBytes]
	_, err = client.CoreV1().Secrets(metav1.NamespaceSystem).Create(ctx, &corev1.Secret{
		ObjectMeta: metav1.ObjectMeta{Name: bootstrapapi.BootstrapTokenSecretPrefix + id},
		Type:       bootstrapapi.SecretTypeBootstrapToken,
		StringData: map[string]string{
			bootstrapapi.BootstrapTokenIDKey:               id,
			bootstrapapi.BootstrapTokenSecretKey:           secret,
			bootstrapapi.BootstrapTokenExpirationKey:       time.Now().Add(ttl).UTC().Format(time.RFC3339),
			bootstrapapi.BootstrapTokenExtraGroupsKey:      joinGroup,
			bootstrapapi.BootstrapTokenUsageSigningKey:     "true",
			bootstrapapi.BootstrapTokenUsageAuthentication: "true",
		},
	}, metav1.CreateOptions{})
	const format = "kubeadm join %s --token %s.%s --discovery-token-ca-cert-hash sha256:%x"
	return fmt.Sprintf(format, endpoint, id, secret, caHash), id, err
}

// describeServer returns the HOST:PORT in cluster-info's kubeconfig, and the hash of its CA's public key.
func describeServer(kubeconfig string) (endpoint string, caHash [sha256.Size]byte, err error) {
	config, err := clientcmd.Load([]byte(kubeconfig))
	if err != nil {
		return "", caHash, err
	}
	for _, cluster := range config.Clusters {
		certs, err := cert.ParseCertsPEM(cluster.CertificateAuthorityData)
		if err != nil {
			return "", caHash, err
		}
		ca := certs[len(certs)-1] // with --tls-cert-file, the chain starts with the serving certificate
		return strings.TrimPrefix(cluster.Server, "https://"), sha256.Sum256(ca.RawSubjectPublicKeyInfo), nil
	}
	return "", caHash, errors.New("its kubeconfig has no cluster")
}
