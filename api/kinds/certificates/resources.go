package certificates

import (
	"context"
	"slices"
	"strings"

	certificatesv1 "k8s.io/api/certificates/v1"
	"k8s.io/apiserver/pkg/authentication/user"
	"k8s.io/apiserver/pkg/authorization/authorizer"
	"kuberow/api/kinds"
	"kuberow/api/traffic"
)

// Resources lists the resources of certificates.k8s.io, in discovery's order.
func Resources() []*kinds.Resource {
	return kinds.Table([]*kinds.Resource{
		{Name: "certificatesigningrequests", ShortNames: []string{"csr"}, Behavior: signingRequests()},
		{Name: "clustertrustbundles", StorageVersion: "v1beta1", Behavior: clusterTrustBundles()},
		{Name: "podcertificaterequests", Namespaced: true, StorageVersion: "v1beta1", Behavior: podCertificateRequests()},
	})
}

// AuthorizedForSigner says whether u has verb (approve, sign, attest) on a
// signer, or on all signers of its domain: example.com/*.
func AuthorizedForSigner(ctx context.Context, z authorizer.UnconditionalAuthorizer, u user.Info, verb, signer string) bool {
	domain, _, _ := strings.Cut(signer, "/")
	on := func(name string) authorizer.AttributesRecord {
		return authorizer.AttributesRecord{
			User: u, Verb: verb, Name: name, APIGroup: certificatesv1.GroupName, APIVersion: "*", Resource: "signers",
			ResourceRequest: true,
		}
	}
	allowed := slices.ContainsFunc([]string{signer, domain + "/*"}, func(name string) bool {
		decision, _, err := z.Authorize(ctx, on(name))
		return err == nil && decision == authorizer.DecisionAllow
	})
	traffic.From(ctx).Checked(on(signer), allowed)
	return allowed
}
