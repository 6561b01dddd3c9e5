package brokertest

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/warren-mq/warren/internal/rabbitmq/broker"
)

// imported is what only definitions are asked about, as it came, by names.
type imported struct {
	hashes, permissions, topics map[string]map[string]any
}

func newImported() imported {
	return imported{hashes: map[string]map[string]any{}, permissions: map[string]map[string]any{}, topics: map[string]map[string]any{}}
}

// keyed is a name that is made of several fields of an object.
func keyed(object map[string]any, fields ...string) string {
	var out []string
	for _, field := range fields {
		out = append(out, fmt.Sprint(object[field]))
	}
	return strings.Join(out, "\x00")
}

func sorted(objects map[string]map[string]any) []map[string]any {
	out := []map[string]any{}
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		out = append(out, objects[key])
	}
	return out
}

// getDefinitions is the export.
func (s *Server) getDefinitions(exchange) (reply, *refusal) {
	out := map[string][]map[string]any{
		"users": {}, "vhosts": {}, "policies": {}, "parameters": {}, "queues": {}, "exchanges": {}, "bindings": {}, "global_parameters": {},
		"permissions": sorted(s.imported.permissions), "topic_permissions": sorted(s.imported.topics),
	}
	for _, name := range slices.Sorted(maps.Keys(s.users)) {
		user := map[string]any{"name": name, "password_hash": "", "hashing_algorithm": "rabbit_password_hashing_sha256"}
		maps.Copy(user, s.imported.hashes[name])
		user["tags"], user["limits"] = list(s.users[name].tags), s.users[name].limits
		out["users"] = append(out["users"], user)
	}
	for _, name := range slices.Sorted(maps.Keys(s.parameters)) {
		out["global_parameters"] = append(out["global_parameters"], s.parameterReply(name))
	}
	for _, name := range slices.Sorted(maps.Keys(s.vhosts)) {
		s.exportVHost(name, s.vhosts[name], out)
		s.exportPolicies(name, s.vhosts[name], out)
	}
	whole := map[string]any{"rabbit_version": s.version.String(), "rabbitmq_version": s.version.String()}
	for kind, objects := range out {
		whole[kind] = objects
	}
	return reply{http.StatusOK, whole}, nil
}

// exportVHost: 4.3 leaves out exchanges that are internal, and names the types of queues.
func (s *Server) exportVHost(name string, v *vhost, out map[string][]map[string]any) {
	vhost := map[string]any{"name": name}
	if !s.mirrors {
		vhost["metadata"] = map[string]any{"description": v.description, "tags": list(v.tags), "default_queue_type": v.queueType}
	}
	out["vhosts"] = append(out["vhosts"], vhost)
	for _, queue := range v.names() {
		q := v.queues[queue]
		if q.exclusive {
			continue
		}
		row := map[string]any{"vhost": name, "name": queue, "durable": q.durable, "auto_delete": q.autoDelete, "arguments": q.arguments}
		if !s.mirrors {
			row["type"] = q.kind
		}
		out["queues"] = append(out["queues"], row)
	}
	for _, e := range slices.Sorted(maps.Keys(v.exchanges)) {
		if x := v.exchanges[e]; e != "" && !strings.HasPrefix(e, "amq.") && (s.mirrors || !x.Internal) {
			out["exchanges"] = append(out["exchanges"], map[string]any{"vhost": name, "name": e, "type": x.Type, "durable": x.Durable,
				"auto_delete": x.AutoDelete, "internal": x.Internal, "arguments": x.Arguments})
		}
	}
	for _, b := range v.bindings {
		row := bindingRow(b)
		delete(row, "properties_key")
		out["bindings"] = append(out["bindings"], row)
	}
}

func (s *Server) exportPolicies(name string, v *vhost, out map[string][]map[string]any) {
	for _, p := range sortedPolicies(v.policies) {
		out["policies"] = append(out["policies"], policyReply(p))
	}
	for _, p := range sortedPolicies(v.operator) {
		value := policyReply(p)
		delete(value, "vhost")
		delete(value, "name")
		out["parameters"] = append(out["parameters"], map[string]any{"vhost": name, "component": "operator_policy", "name": p.Name, "value": value})
	}
	if len(v.limits) > 0 {
		out["parameters"] = append(out["parameters"], map[string]any{"vhost": name, "component": "vhost-limits", "name": "limits", "value": v.limits})
	}
}

// postDefinitions merges, kind by kind. All objects of a kind are tried before it ends at one that is wrong, but for policies and
// parameters, of which it takes those before.
func (s *Server) postDefinitions(r exchange) (reply, *refusal) {
	body, refused := readObject(r)
	if refused != nil {
		return reply{}, badRequest("failed_to_parse_json")
	}
	for _, kind := range []struct {
		name       string
		sequential bool
		add        func(exchange, map[string]any) *refusal
	}{
		{"users", false, s.importUser}, {"vhosts", false, s.importVHost},
		{"permissions", false, s.importPermission(s.imported.permissions, "user", "vhost")},
		{"topic_permissions", false, s.importPermission(s.imported.topics, "user", "vhost", "exchange")},
		{"exchanges", false, s.importExchange}, {"global_parameters", true, s.importGlobal}, {"policies", true, s.importPolicy},
		{"parameters", true, s.importParameter}, {"queues", false, s.importQueue}, {"bindings", false, s.importBinding},
	} {
		objects, _ := body[kind.name].([]any)
		var first *refusal
		for _, object := range objects {
			fields, _ := object.(map[string]any)
			if refused := kind.add(r, fields); refused != nil && first == nil {
				first = refused
			}
			if first != nil && kind.sequential {
				break
			}
		}
		if first != nil {
			return reply{}, badRequest(first.reason)
		}
	}
	return reply{status: http.StatusNoContent}, nil
}

func (s *Server) importUser(_ exchange, user map[string]any) *refusal {
	name := fmt.Sprint(user["name"])
	made := s.users[name]
	if made == nil {
		made = newAccount()
		s.users[name] = made
	}
	hash := map[string]any{}
	for _, field := range []string{"password_hash", "hashing_algorithm"} {
		if value := user[field]; value != nil {
			hash[field] = value
		}
	}
	made.password, made.tags = nil, nil
	if password, given := user["password"].(string); given {
		hash["password_hash"], made.password = hashOf("salt", password), &password
	}
	switch given := user["tags"].(type) {
	case string:
		made.tags = words(given)
	case []any:
		for _, tag := range given {
			made.tags = append(made.tags, fmt.Sprint(tag))
		}
	}
	setLimits(made.limits, user["limits"])
	s.imported.hashes[name] = hash
	return nil
}

// setLimits: no limits are no change.
func setLimits(into map[string]int, limits any) {
	given, _ := limits.(map[string]any)
	for name, value := range given {
		if n, whole := value.(int64); whole {
			into[name] = int(n)
		}
	}
}

func hashOf(salt, password string) string {
	sum := sha256.Sum256([]byte(salt + password))
	return base64.StdEncoding.EncodeToString(append([]byte(salt), sum[:]...))
}

func (s *Server) importVHost(_ exchange, vhost map[string]any) *refusal {
	name := fmt.Sprint(vhost["name"])
	if s.vhosts[name] == nil {
		s.vhosts[name] = newVHost(s.caps)
	}
	v := s.vhosts[name]
	metadata, _ := vhost["metadata"].(map[string]any)
	if kind, given := metadata["default_queue_type"].(string); given && s.caps.DefaultQueueType {
		v.queueType = broker.QueueType(kind)
	}
	if description, given := metadata["description"].(string); given {
		v.description = description
	}
	return nil
}

func (s *Server) importPermission(into map[string]map[string]any, key ...string) func(exchange, map[string]any) *refusal {
	return func(_ exchange, permission map[string]any) *refusal {
		if s.users[fmt.Sprint(permission["user"])] == nil {
			return badRequest("no_such_user")
		}
		if s.vhosts[fmt.Sprint(permission["vhost"])] == nil {
			return badRequest("no_such_vhost")
		}
		into[keyed(permission, key...)] = permission
		return nil
	}
}

func (s *Server) importGlobal(_ exchange, parameter map[string]any) *refusal {
	s.parameters[fmt.Sprint(parameter["name"])] = parameter["value"]
	return nil
}

// importParameter knows the components that need no plugin.
func (s *Server) importParameter(r exchange, parameter map[string]any) *refusal {
	vhost, name := fmt.Sprint(parameter["vhost"]), fmt.Sprint(parameter["name"])
	switch component := fmt.Sprint(parameter["component"]); {
	case s.vhosts[vhost] == nil:
		return badRequest("no_such_vhost")
	case component == "operator_policy":
		value, _ := parameter["value"].(map[string]any)
		return s.storePolicy(s.vhosts[vhost].operator, vhost, name, value, true)
	case component != "vhost-limits":
		return s.invalid(fmt.Sprintf("component %s not found\n (%s/%s/%s)", component, vhost, component, name))
	}
	setLimits(s.vhosts[vhost].limits, parameter["value"])
	return nil
}

func (s *Server) importPolicy(_ exchange, policy map[string]any) *refusal {
	vhost := fmt.Sprint(policy["vhost"])
	if s.vhosts[vhost] == nil {
		return badRequest("no_such_vhost")
	}
	return s.storePolicy(s.vhosts[vhost].policies, vhost, fmt.Sprint(policy["name"]), policy, false)
}

func (s *Server) storePolicy(into map[string]broker.Policy, vhost, name string, fields map[string]any, operator bool) *refusal {
	definition, _ := fields["definition"].(map[string]any)
	policy := broker.Policy{VHost: vhost, Name: name, ApplyTo: broker.ApplyToAll, Definition: definition}
	if fault := s.readPolicyFields(fields, &policy); fault != "" {
		return s.invalid(fault)
	}
	if fault := s.definitionFault(definition, operator); fault != "" {
		return s.invalid(fault)
	}
	into[name] = policy
	s.applyPolicies(vhost)
	return nil
}

func (s *Server) importExchange(_ exchange, fields map[string]any) *refusal {
	v := s.vhosts[fmt.Sprint(fields["vhost"])]
	if v == nil {
		return badRequest("no_such_vhost")
	}
	e := broker.Exchange{VHost: fmt.Sprint(fields["vhost"]), Name: fmt.Sprint(fields["name"]), Type: fmt.Sprint(fields["type"])}
	if _, exists := v.exchanges[e.Name]; exists || strings.HasPrefix(e.Name, "amq.") {
		return nil
	}
	e.Durable, _ = fields["durable"].(bool)
	e.AutoDelete, _ = fields["auto_delete"].(bool)
	e.Internal, _ = fields["internal"].(bool)
	e.Arguments, _ = fields["arguments"].(map[string]any)
	v.exchanges[e.Name] = e
	return nil
}

func (s *Server) importQueue(_ exchange, fields map[string]any) *refusal {
	vhost, name := fmt.Sprint(fields["vhost"]), fmt.Sprint(fields["name"])
	v := s.vhosts[vhost]
	if v == nil {
		return badRequest("no_such_vhost")
	}
	if v.queues[name] != nil || strings.HasPrefix(name, "amq.") {
		return nil
	}
	durable, _ := fields["durable"].(bool)
	autoDelete, _ := fields["auto_delete"].(bool)
	arguments, _ := fields["arguments"].(map[string]any)
	if _, text := arguments["x-message-ttl"].(string); text {
		return badRequest(fmt.Sprintf("precondition_failed: invalid arg 'x-message-ttl' for queue '%s' in vhost '%s': \"expected integer, got longstr\"", name, vhost))
	}
	made := s.newQueue(broker.Queue{VHost: vhost, Name: name, Durable: durable, AutoDelete: autoDelete, Arguments: arguments})
	v.put(made)
	s.applyTo(v, made)
	return nil
}

// importBinding: 3.10 says nothing of a missing end.
func (s *Server) importBinding(_ exchange, fields map[string]any) *refusal {
	b := broker.Binding{VHost: fmt.Sprint(fields["vhost"]), Source: fmt.Sprint(fields["source"]), Destination: fmt.Sprint(fields["destination"]),
		ToExchange: fields["destination_type"] == "exchange", RoutingKey: fmt.Sprint(fields["routing_key"])}
	b.Arguments, _ = fields["arguments"].(map[string]any)
	v := s.vhosts[b.VHost]
	if v == nil {
		return badRequest("no_such_vhost")
	}
	_, source := v.exchanges[b.Source]
	_, destination := v.exchanges[b.Destination]
	if !b.ToExchange {
		destination = v.queues[b.Destination] != nil
	}
	if s.caps.RejectsBinding(b, []broker.Exchange{v.exchanges[b.Source]}) {
		return tooManyWildcards
	}
	if source && destination {
		v.bind(b)
		return nil
	}
	if s.mirrors {
		return nil
	}
	return badRequest("resources_missing")
}
