package cli

import (
	// These are the auth providers that kubectl has, so that every kubeconfig that works with it works here. Only the one for OIDC logs
	// in. Those for Azure and Google Cloud name the exec plugin that has replaced them.
	_ "k8s.io/client-go/plugin/pkg/client/auth"
)
