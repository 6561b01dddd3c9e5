package desired

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
)

// Identity is what is left of the Secrets that make a cluster's nodes one cluster, and what depends on them.
type Identity struct {
	// Cookie and Admin are the Secrets as they are; nil if absent.
	Cookie, Admin *corev1.Secret
	// Source is the Secret that spec.admin.secretRef names; nil when it names none.
	Source *AdminSource
	// HasNodes: there are volumes or a StatefulSet, which hold or use what the Secrets say.
	HasNodes bool
	// CookieHolder is a pod whose node has read the cookie, a running one if possible; "" if there is none.
	CookieHolder string
	// Leaving: those belong to an earlier cluster and are about to be deleted.
	Leaving bool
}

// CarryOver answers the secrets to go on with. fresh are new random ones. There is no new cookie while a pod has the old one: its
// node would refuse peers with another. Volumes keep the password with which they were made, and can be told another through the nodes.
func (i Identity) CarryOver(c *v1alpha1.WorkloadCluster, fresh Secrets) (Secrets, string) {
	cookie, admin := value(i.Cookie, KeyErlangCookie), i.Login()
	if i.Leaving && (cookie == "" || admin.Password == "") {
		return Secrets{}, "waiting for the pods and volumes of a previous WorkloadCluster with this name to be deleted"
	}
	if i.CookieLost() && i.CookieHolder != "" {
		return Secrets{}, i.lostCookieAdvice(c)
	}
	out := Secrets{ErlangCookie: cmp.Or(cookie, fresh.ErlangCookie), Admin: admin, FirstBoot: value(i.Admin, keyDefaultUser), Salt: fresh.Salt}
	if i.Admin != nil {
		out.Rotation = i.Admin.Annotations[v1alpha1.AnnotationRotation]
	}
	if admin.Password != "" {
		return out, ""
	}
	if i.Source != nil && i.Source.Fault != "" {
		return Secrets{}, i.Source.Fault + "; the cluster is not created until this is fixed"
	}
	out.Admin = i.Source.first(fresh.Admin)
	if c.Spec.Admin != nil {
		out.Rotation = c.Spec.Admin.Rotation
	}
	return out, ""
}

// Login of the administrator as the Secret has it; without a password if it has none.
func (i Identity) Login() Login {
	return Login{Username: cmp.Or(value(i.Admin, KeyAdminUser), AdminUser), Password: value(i.Admin, KeyAdminPassword)}
}

func value(s *corev1.Secret, key string) string {
	if s == nil {
		return ""
	}
	return string(s.Data[key])
}
