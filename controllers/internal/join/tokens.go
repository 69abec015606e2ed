package join

import (
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	bootstrapapi "k8s.io/cluster-bootstrap/token/api"
	"k8s.io/cluster-bootstrap/token/jws"

	"kuberow/controllers/internal/reconcile"
)

var clusterInfo = reconcile.Key{Namespace: metav1.NamespacePublic, Name: bootstrapapi.ConfigMapClusterInfo}

// Signer returns the controller that keeps one signature of cluster-info per bootstrap token.
func Signer() reconcile.Controller {
	return reconcile.Controller{
		Name: "bootstrap-signer-controller", Account: "bootstrap-signer",
		Keys: reconcile.Watches{
			reconcile.Secrets: func(v reconcile.View, c reconcile.Object) []reconcile.Key {
				if tokenKeys(v, c) == nil {
					return nil
				}
				return []reconcile.Key{clusterInfo}
			},
			reconcile.ConfigMaps: func(_ reconcile.View, c reconcile.Object) []reconcile.Key {
				if reconcile.NameKey(c.Current()) != clusterInfo {
					return nil
				}
				return []reconcile.Key{clusterInfo}
			},
		},
		Step: reconcile.Each(reconcile.ConfigMaps, sign),
	}
}

func sign(s *reconcile.Step, info *corev1.ConfigMap) {
	if _, ok := info.Data[bootstrapapi.KubeConfigKey]; !ok {
		return
	}
	kept := map[string]bool{} // the signatures of unreadable tokens, which may still be valid
	_, unreadable := reconcile.ListReadable(s, reconcile.Secrets, metav1.NamespaceSystem)
	for _, row := range unreadable {
		if id, isToken := strings.CutPrefix(row.Name, bootstrapapi.BootstrapTokenSecretPrefix); isToken {
			kept[bootstrapapi.JWSSignatureKeyPrefix+id] = true
			reconcile.Warn(s, reconcile.ObjectKey(reconcile.ConfigMaps, info), row)
		}
	}
	tokens := signingTokens(s)
	resign := func(m *corev1.ConfigMap) error {
		maps.DeleteFunc(m.Data, func(key, _ string) bool {
			return strings.HasPrefix(key, bootstrapapi.JWSSignatureKeyPrefix) && !kept[key]
		})
		kubeconfig, ok := m.Data[bootstrapapi.KubeConfigKey]
		if !ok { // removed since the plan was made
			return nil
		}
		for id, secret := range tokens {
			// A token that cannot sign must not block the others.
			if signature, err := jws.ComputeDetachedSignature(kubeconfig, id, secret); err == nil {
				m.Data[bootstrapapi.JWSSignatureKeyPrefix+id] = signature
			}
		}
		return nil
	}
	if signed := info.DeepCopy(); resign(signed) == nil && !maps.Equal(signed.Data, info.Data) {
		s.Add(reconcile.Mutation(s.Key, reconcile.ConfigMaps, "", info, resign))
	}
}

// signingTokens returns the secret of each valid token by its ID, and requeues the key for when one expires.
func signingTokens(s *reconcile.Step) map[string]string {
	tokens := map[string]string{}
	for _, t := range reconcile.Readable[*corev1.Secret](s, reconcile.Secrets, metav1.NamespaceSystem) {
		id := string(t.Data[bootstrapapi.BootstrapTokenIDKey])
		secret := t.Data[bootstrapapi.BootstrapTokenSecretKey]
		if t.Type == bootstrapapi.SecretTypeBootstrapToken && t.Name == bootstrapapi.BootstrapTokenSecretPrefix+id &&
			string(t.Data[bootstrapapi.BootstrapTokenUsageSigningKey]) == "true" && len(secret) > 0 && !expired(s, t) {
			tokens[id] = string(secret)
		}
	}
	return tokens
}

// TokenCleaner returns the controller that deletes expired bootstrap tokens.
func TokenCleaner() reconcile.Controller {
	return reconcile.Controller{
		Name: "token-cleaner-controller", Account: "token-cleaner", For: reconcile.Secrets,
		Keys: reconcile.Watches{reconcile.Secrets: tokenKeys},
		Step: reconcile.Each(reconcile.Secrets, func(s *reconcile.Step, token *corev1.Secret) {
			if token.Type == bootstrapapi.SecretTypeBootstrapToken && expired(s, token) {
				s.Add(reconcile.Deletion(s.Key, reconcile.Secrets, token))
			}
		}),
	}
}

func tokenKeys(v reconcile.View, c reconcile.Object) []reconcile.Key {
	secret := c.Current().(*corev1.Secret)
	if secret.Namespace != metav1.NamespaceSystem || secret.Type != bootstrapapi.SecretTypeBootstrapToken {
		return nil
	}
	return reconcile.Itself(v, c)
}

// expired requeues the step's key if the token has yet to expire. An invalid time counts as past, as it does for
// authentication.
func expired(s *reconcile.Step, token *corev1.Secret) bool {
	text := string(token.Data[bootstrapapi.BootstrapTokenExpirationKey])
	if text == "" {
		return false
	}
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || !at.After(s.Now()) {
		return true
	}
	s.RequeueFor(reconcile.Deadline, at)
	return false
}
