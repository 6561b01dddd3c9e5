package offer

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
	"github.com/warren-mq/warren/internal/cluster/desired"
	"github.com/warren-mq/warren/internal/rabbitmq/broker"
	"github.com/warren-mq/warren/internal/rabbitmq/definitions"
	"github.com/warren-mq/warren/test/authority"
	"github.com/warren-mq/warren/test/printedfix"
)

// scene is a consumer with a password, between two clusters that do not differ.
type scene struct {
	t *testing.T
	Comparison
	Client
	ca *authority.Authority
}

func newScene(t *testing.T) *scene {
	s := &scene{t: t, ca: authority.New(t, "ca")}
	s.Client = Client{User: "app", VHost: "/", Family: "AMQP 0-9-1", Plain: true, Mechanism: "PLAIN", Consumes: true}
	s.Comparison = Comparison{From: s.cluster(v1alpha1.WorkloadClusterSpec{}), To: s.cluster(v1alpha1.WorkloadClusterSpec{}),
		Service: true, Services: []string{"split-a", "split-b"}}
	s.From.Logins = map[string]broker.Login{"app": login("secret", ".*"), "guest": login("guest", ".*")}
	return s
}

func (s *scene) cluster(spec v1alpha1.WorkloadClusterSpec, configFrom ...desired.Source) *Offer {
	can, err := broker.CapabilitiesOf(broker.Version{Major: 4, Minor: 1, Patch: 3})
	if err != nil {
		s.t.Fatal(err)
	}
	spec.ConfigFrom = make([]v1alpha1.ConfigSource, len(configFrom))
	return Of(&v1alpha1.WorkloadCluster{Spec: spec}, can, desired.Sources{Config: configFrom})
}

func login(password, pattern string) broker.Login {
	sum := sha256.Sum256([]byte("salt" + password))
	return broker.Login{Hash: base64.StdEncoding.EncodeToString(append([]byte("salt"), sum[:]...)),
		Permissions: []broker.Permission{{VHost: "/", Configure: pattern, Write: pattern, Read: pattern}}}
}

func topicLogin(write string) broker.Login {
	l := login("secret", ".*")
	l.TopicPermissions = []broker.TopicPermission{{VHost: "/", Exchange: "events", Write: write, Read: ".*"}}
	return l
}

func configure(o *Offer, lines string, plugins ...string) {
	o.Plugins = append(o.Plugins, plugins...)
	for _, line := range printedfix.Lines(lines) {
		o.set(line.Key, Setting{Value: line.Value})
	}
}

func (s *scene) serving(ca *authority.Authority, names ...string) TLS {
	certificate, _ := ca.Certificate(s.t, time.Now(), time.Now().Add(time.Hour), names...)
	return TLS{Enabled: true, Host: "old.mq.svc", Chain: Certificates(string(certificate)), Authorities: Certificates(string(ca.PEM))}
}

// gaps returns their IDs, those that only have to be checked with a question mark, and their texts.
func (s *scene) gaps() (ids, texts string) {
	comparison := s.Comparison
	for _, gap := range comparison.Gaps(s.Client) {
		ids += " " + gap.ID + map[Weight]string{Unverified: "?"}[gap.Weight]
		texts += gap.Text + "; "
	}
	return strings.TrimSpace(ids), texts
}

type step = func(*scene)

func onSource(lines string, plugins ...string) step {
	return func(s *scene) { configure(s.From, lines, plugins...) }
}

func onTarget(lines string, plugins ...string) step {
	return func(s *scene) { configure(s.To, lines, plugins...) }
}

func namesake(l broker.Login) step {
	return func(s *scene) { s.To.Logins = map[string]broker.Login{"app": l} }
}

func administeredWith(password string) step {
	return func(s *scene) { s.To.Administrator = broker.User{Name: "app", Password: password} }
}

func sourceNames(names ...string) step {
	return func(s *scene) { s.From.TLS = s.serving(s.ca, names...) }
}

func asGuest(s *scene)        { s.User = "guest" }
func atTheSwitch(s *scene)    { s.Copied = true }
func withoutService(s *scene) { s.Service = false }

func byMQTT(s *scene) {
	s.Family = "MQTT"
	s.Mechanism = "none"
}

func byLDAP(s *scene) {
	s.User = "alice"
	configure(s.From, "auth_backends.1 = ldap, auth_ldap.servers.1 = directory", backendPlugin+"ldap")
}

func withTLS(s *scene) {
	s.Plain = false
	s.Secured = true
	s.From.TLS = s.serving(s.ca, "old.mq.svc", "mq.example.org")
	s.To.TLS = s.serving(s.ca, "old.mq.svc", "*.example.org")
}

func byCertificate(s *scene) {
	withTLS(s)
	s.Mechanism = external
	s.Subject = "O=shop,CN=app"
	s.Issuer = "CN=ca"
}

func TestWhatAClientWouldLack(t *testing.T) {
	const longTimeout = "consumer_timeout = 86400000"
	askingLDAP := onTarget("auth_backends.1 = ldap, auth_ldap.port = 389", backendPlugin+"ldap")

	for name, c := range map[string]struct {
		steps []step
		want  string
	}{
		"a user that will be copied":  {nil, ""},
		"a user that was not copied":  {[]step{atTheSwitch}, "user:app"},
		"a user that was copied":      {[]step{atTheSwitch, namesake(login("secret", ".*"))}, ""},
		"a withheld user":             {[]step{func(s *scene) { s.From.Withheld = "app" }}, "user:app"},
		"unreadable users":            {[]step{func(s *scene) { s.From.Logins = nil }}, "users?"},
		"guest":                       {[]step{asGuest}, "user:guest"},
		"guest with a new address":    {[]step{asGuest, withoutService}, "user:guest?"},
		"the administrator's name":    {[]step{administeredWith("other")}, "user:app"},
		"the administrator's login":   {[]step{administeredWith("secret")}, ""},
		"another hash":                {[]step{namesake(login("other", ".*"))}, "user:app?"},
		"no password":                 {[]step{namesake(broker.Login{})}, "user:app"},
		"narrower permissions":        {[]step{namesake(login("secret", "^a.*"))}, "user:app"},
		"LDAP":                        {[]step{byLDAP}, "backend:ldap"},
		"LDAP with a new address":     {[]step{byLDAP, withoutService}, "backend:ldap"},
		"LDAP with a new login":       {[]step{byLDAP, withoutService, func(s *scene) { s.OtherLogin = true }}, "backend:ldap?"},
		"LDAP without its server":     {[]step{byLDAP, askingLDAP}, "backend:ldap"},
		"LDAP on both":                {[]step{byLDAP, askingLDAP, onTarget("auth_ldap.servers.1 = replica")}, "backend:ldap?"},
		"an anonymous client":         {[]step{func(s *scene) { s.Mechanism = anonymous }}, "mechanism:ANONYMOUS"},
		"a certificate of another CA": {[]step{byCertificate, func(s *scene) { s.Issuer = "CN=ca2" }}, "mechanism:EXTERNAL issuer:CN=ca2"},
		"a permission that the split has extended": {[]step{namesake(login("secret", "^a")), func(s *scene) {
			s.From.Logins["app"] = login("secret", "^a")
			s.From.Logins["app"].Permissions[0].Write += definitions.InletGrant("warren-0123456789ab-", definitions.EveryInlet)
		}}, ""},
		"fewer topics":    {[]step{namesake(topicLogin("^eu"))}, "user:app"},
		"the same topics": {[]step{namesake(topicLogin("^eu")), func(s *scene) { s.From.Logins["app"] = topicLogin("^eu") }}, ""},

		"perhaps a proxy":       {[]step{func(s *scene) { s.From.TLS.Required = true }}, "tls"},
		"the same names and CA": {[]step{withTLS}, ""},
		"no TLS on the target":  {[]step{withTLS, func(s *scene) { s.To.TLS = TLS{} }}, "tls"},
		"only TLS there":        {[]step{func(s *scene) { s.To.TLS.Required = true }}, "plaintext"},
		"an unread certificate": {[]step{withTLS, func(s *scene) { s.From.TLS.Chain = nil }}, "certificates?"},
		"missing names":         {[]step{withTLS, sourceNames("orders.shop.svc", "*.corp.test")}, "name:orders.shop.svc, name:*.corp.test"},
		"names that stay": {[]step{withTLS,
			sourceNames("old", "old.mq", "old.mq.svc.cluster.local", "*.old-nodes.mq", "old-0.all.mq.svc", "split-b.mq.svc", "localhost")}, ""},
		"a CA of the same name": {[]step{withTLS,
			func(s *scene) { s.To.TLS = s.serving(authority.New(t, "ca"), "old.mq.svc", "mq.example.org") }}, "ca"},
		"a public certificate": {[]step{withTLS, func(s *scene) {
			s.To.TLS = s.serving(authority.New(t, "inner"), "old.mq.svc")
			s.To.TLS.Public = s.serving(s.ca, "mq.example.org").Chain
			s.To.TLS.PublicHosts = []string{"mq.example.org"}
		}}, ""},
		"a required certificate": {[]step{withTLS, onTarget(keyRequireCertificate + " = true")}, "setting:" + keyRequireCertificate},

		"a shorter timeout":          {[]step{onSource(longTimeout)}, "setting:consumer_timeout"},
		"a longer timeout":           {[]step{onTarget(longTimeout)}, ""},
		"a timeout and a publisher":  {[]step{onSource(longTimeout), func(s *scene) { s.Consumes = false }}, ""},
		"an unread configuration":    {[]step{onSource(longTimeout), func(s *scene) { s.To.Complete = false }}, "setting:consumer_timeout?"},
		"another protocol's setting": {[]step{onSource("mqtt.exchange = iot", "rabbitmq_mqtt")}, ""},
		"a removed setting":          {[]step{byMQTT, onSource("mqtt.subscription_ttl = 1", "rabbitmq_mqtt")}, "setting:mqtt.subscription_ttl?"},
		"a negotiated setting":       {[]step{onSource("heartbeat = 5")}, "setting:heartbeat?"},
	} {
		s := newScene(t)
		for _, arrange := range c.steps {
			arrange(s)
		}
		if ids, texts := s.gaps(); ids != c.want {
			t.Errorf("%s: %q: %s", name, ids, texts)
		}

		s.Accepted = strings.Fields(strings.NewReplacer("?", "", ",", "").Replace(c.want))
		if ids, _ := s.gaps(); ids != "" {
			t.Errorf("%s: accepting the difference leaves %s", name, ids)
		}
	}
}

func TestAFixClosesItsGapAndKeepsPasswordsWorking(t *testing.T) {
	for name, steps := range map[string][]step{
		"a certificate":       {byCertificate},
		"a listed mechanism":  {byCertificate, onTarget("auth_mechanisms.1 = PLAIN")},
		"an MQTT certificate": {byCertificate, byMQTT, onSource("mqtt.ssl_cert_login = true")},
		"an MQTT exchange":    {byMQTT, onSource("mqtt.exchange = iot", "rabbitmq_mqtt")},
		"a new limit":         {onTarget("consumer_max_per_channel = 5")},
		"no timeout":          {onSource("consumer_timeout = undefined")},
	} {
		s := newScene(t)
		for _, arrange := range steps {
			arrange(s)
		}

		before, fix := s.gaps()
		var spec v1alpha1.WorkloadClusterSpec
		printedfix.Apply(&spec, fix)
		configure(s.To, fix, spec.Plugins...)
		if after, _ := s.gaps(); before == "" || after != "" || !s.To.offersMechanism("PLAIN") {
			t.Errorf("%s: %q leaves %q", name, fix, after)
		}
	}
}

func TestABackendIsAddedWhereItTakesEffectAndPermitsNoMore(t *testing.T) {
	for advanced, want := range map[string]string{
		"": "auth_backends.2.authn = rabbit_auth_backend_ldap, auth_backends.2.authz = internal in config",
		"[{rabbit, [{auth_backends, [rabbit_auth_backend_internal]}]}].": "rabbit_auth_backend_internal} to auth_backends in advancedConfig",
	} {
		s := newScene(t)
		byLDAP(s)
		s.From.Logins[s.User] = broker.Login{Permissions: []broker.Permission{{VHost: "/"}}}
		s.To = s.cluster(v1alpha1.WorkloadClusterSpec{AdvancedConfig: advanced})

		if _, fix := s.gaps(); !strings.Contains(fix, want) {
			t.Errorf("the fix is %q", fix)
		}
	}
}

func TestANewClusterInheritsOnlyWhatClientsNotice(t *testing.T) {
	s := newScene(t)
	s.From = s.cluster(v1alpha1.WorkloadClusterSpec{
		Plugins:        []string{"rabbitmq_mqtt"},
		AdvancedConfig: "[{rabbit, [{consumer_timeout, undefined}]}].",
		Config: printedfix.Lines(`heartbeat = 5, frame_max = 131072, log.console.level = debug, mqtt.allow_anonymous = true,
			mqtt.subscription_ttl = 1, mqtt.max_packet_size_authenticated = 2000`),
	},
		desired.Source{Found: true, Data: map[string]string{"a.conf": "mqtt.exchange = iot # devices"}},
		desired.Source{Found: true, Secret: true, Data: map[string]string{"channel_max": "7777"}})
	configure(s.To, "heartbeat = 9")

	heir, lines := s.To.Inherit(s.From, 1000)
	if got := fmt.Sprint(lines); got != "[{consumer_timeout 4294967295} {mqtt.exchange iot}]" {
		t.Errorf("it inherits %s", got)
	}

	s.To = heir
	if _, texts := s.gaps(); !strings.Contains(texts, "channel_max") || strings.Contains(texts, "7777") {
		t.Errorf("the setting from a Secret is reported as %q", texts)
	}
	if got := s.UnreadSettings(); !slices.Equal(got, []string{"the source's advanced.config", "mqtt.allow_anonymous"}) {
		t.Errorf("the user has to check %q", got)
	}
}

func TestTheTimeoutOfAQueueIsNotThatOfTheCluster(t *testing.T) {
	own := map[string]any{"consumer-timeout": 9, "x-consumer-timeout": 9}
	none := map[string]any{}
	queues := []broker.Queue{{Name: "plain", EffectiveDefinition: none}, {Name: "by argument", Arguments: own, EffectiveDefinition: none},
		{Name: "by policy", EffectiveDefinition: own}, {Name: "unreported"}}

	o := &Offer{Config: map[string]Setting{}}
	o.LearnTimeout(queues, []broker.Policy{{Definition: own}}, func(q *broker.Queue) []broker.Consumer {
		if q.Name == "plain" {
			return []broker.Consumer{{Timeout: 5}}
		}
		return []broker.Consumer{{Timeout: 9}}
	})
	if got := o.Config[keyConsumerTimeout].Value; got != "5" {
		t.Errorf("the timeout is %q", got)
	}
}

func TestAnAdministratorGetsWhatTheTargetGrants(t *testing.T) {
	team := v1alpha1.NamespaceList{"team"}
	for want, access := range map[string]v1alpha1.AccessSpec{
		"[app (management) exporter (no access)]":             {MigrationNamespaces: team},
		"[app (management monitoring) exporter (no access)]":  {UserNamespaces: team},
		"[app (management policymaker) exporter (no access)]": {PolicyNamespaces: team},
	} {
		s := newScene(t)
		administrator := login("secret", ".*")
		administrator.Tags = []string{broker.Administrator}
		s.From.Logins = map[string]broker.Login{"app": administrator, "exporter": {Tags: []string{tagMonitoring}}}
		s.To.StandIns = StandIns(&v1alpha1.WorkloadCluster{Spec: v1alpha1.WorkloadClusterSpec{Access: access}}, "team")

		if got := fmt.Sprint(s.ReducedAccess(map[string]bool{"/": true})); got != want {
			t.Errorf("with %+v: %s", access, got)
		}
	}
}

func TestOnlyTheLoginOfAnotherNamespaceIsWithheld(t *testing.T) {
	c := &v1alpha1.WorkloadCluster{}
	c.Namespace = "mq"

	got := []string{Withheld(nil, "shop", "admin"), Withheld(c, "mq", "admin"), Withheld(c, "shop", "admin")}
	if !slices.Equal(got, []string{"", "", "admin"}) {
		t.Errorf("withheld are %q", got)
	}
}
