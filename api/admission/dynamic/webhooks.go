package dynamic

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"

	"k8s.io/apiserver/pkg/admission"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/config"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/generic"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/mutating"
	"k8s.io/apiserver/pkg/admission/plugin/webhook/validating"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	webhookutil "k8s.io/apiserver/pkg/util/webhook"
	"k8s.io/client-go/rest"
)

// Webhooks are upstream's plugins as they are. They call the mutating ones one after the other, the validating ones side by side.

func (h *Hooks) newMutatingWebhooks() (Judge, error) {
	p, err := mutating.NewMutatingWebhook(reader(h.mutatingConfig))
	if err == nil {
		err = h.prepare(p.Webhook)
	}
	if err != nil {
		return nil, fmt.Errorf("prepare mutating webhooks: %w", err)
	}
	return admitted(p), nil
}

func (h *Hooks) newValidatingWebhooks() (Judge, error) {
	p, err := validating.NewValidatingAdmissionWebhook(reader(h.validatingConfig))
	if err == nil {
		err = h.prepare(p.Webhook)
	}
	if err != nil {
		return nil, fmt.Errorf("prepare validating webhooks: %w", err)
	}
	return validated(p), nil
}

// ConfigureMutating sets the WebhookAdmissionConfiguration with the credentials for mutating webhooks; nil for none.
func (h *Hooks) ConfigureMutating(data []byte) error {
	h.mutatingConfig = data
	return checkConfig(data)
}

// ConfigureValidating is ConfigureMutating for validating webhooks.
func (h *Hooks) ConfigureValidating(data []byte) error {
	h.validatingConfig = data
	return checkConfig(data)
}

// checkConfig finds errors at start-up. The plugins themselves are built on first use.
func checkConfig(data []byte) error {
	c, err := config.LoadConfig(reader(data))
	if err != nil {
		return err
	}
	if c.StaticManifestsDir != "" {
		return errors.New("staticManifestsDir is not supported; create the webhook configurations through the API")
	}
	_, err = webhookutil.NewDefaultAuthenticationInfoResolver(c.KubeConfigFile)
	return err
}

func reader(data []byte) io.Reader {
	if data == nil {
		return nil
	}
	return bytes.NewReader(data)
}

// prepare gives a plugin what upstream's initializers give it.
func (h *Hooks) prepare(w *generic.Webhook) error {
	w.SetAuthenticationInfoResolverWrapper(Clients(h.Network))
	w.SetServiceResolver(h.Network)
	w.SetExternalKubeClientSet(client{hooks: h})
	w.SetExternalKubeInformerFactory(factory{hooks: h})
	w.SetUnconditionalAuthorizer(h.Authorizer)
	w.SetExcludedAdmissionResources(reviews)
	w.InspectFeatureGates(utilfeature.DefaultFeatureGate)
	return w.ValidateInitialization()
}

// Clients has connections to a Service go by way of the cluster's network, past any proxy that the environment names.
func Clients(network Network) webhookutil.AuthenticationInfoResolverWrapper {
	return func(next webhookutil.AuthenticationInfoResolver) webhookutil.AuthenticationInfoResolver {
		return &webhookutil.AuthenticationInfoResolverDelegator{
			ClientConfigForFunc: func(address string) (*rest.Config, error) {
				if limited, ok := network.(interface{ CheckWebhookHost(string) error }); ok {
					if err := limited.CheckWebhookHost(address); err != nil {
						return nil, err
					}
				}
				return next.ClientConfigFor(address)
			},
			ClientConfigForServiceFunc: func(name, namespace string, port int) (*rest.Config, error) {
				c, err := next.ClientConfigForService(name, namespace, port)
				if err != nil {
					return nil, err
				}
				c.Dial = network.Dial
				c.Proxy = func(*http.Request) (*url.URL, error) { return nil, nil }
				return c, nil
			},
		}
	}
}

// admitted and validated hand a write to a plugin, and what it notes to the audit log.
func admitted(p admission.MutationInterface) Judge {
	return admission.WithAudit(p).(admission.MutationInterface).Admit
}

func validated(p admission.ValidationInterface) Judge {
	return admission.WithAudit(p).(admission.ValidationInterface).Validate
}
