package broker

import "testing"

func TestHoldsPassword(t *testing.T) {
	for key, want := range map[string]bool{
		"mqtt.default_pass": true, "stomp.default_pass": true, "anonymous_login_pass": true, "management.oauth_client_secret": true,
		"management.credential_encryption_secret": true, "auth_ldap.ssl_options.key.RSAPrivateKey": true,
		"stomp.default_user": false, "password_hashing_module": false, "ssl_options.bypass_pem_cache": false, "auth_oauth2.default_key": false,
		"default_pass": false, "tracing.password": false, // ConfigFault rejects these
	} {
		if got := HoldsPassword(ConfigLine{Key: key, Value: "x"}); got != want {
			t.Errorf("%s: %t, want %t", key, got, want)
		}
	}
	if HoldsPassword(ConfigLine{Key: "anonymous_login_pass", Value: "none"}) {
		t.Error("none counts as a password")
	}
}
