package users

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
)

func TestAnImportRevivesNoLoginOfAWorkloadUserThatIsGone(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "orders"}}
	live := []v1alpha1.WorkloadUser{
		{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "app"}}, {ObjectMeta: metav1.ObjectMeta{Namespace: "revoked", Name: "app"}},
	}
	for tag, imported := range map[string]bool{
		"management": true, "warren-user:shop/app": true, "warren-user:shop/deleted": false, "warren-user:revoked/app": false,
	} {
		out, skipped := WithoutUsers(c, live, definitions.Document{Users: []definitions.User{{Name: "app", Tags: []string{tag}}}})
		if (len(out.Users) == 1) != imported || (len(skipped) == 0) != imported {
			t.Errorf("with the tag %s, the import has %v, and skips %v", tag, out.Users, skipped)
		}
	}
}
