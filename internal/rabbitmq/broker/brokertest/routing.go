package brokertest

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// exchange is one request with its path taken apart.
type exchange struct {
	*http.Request
	// names are the decoded segments behind the word that names the resource.
	names []string
}

// reply is a success: status 200 with a body, or 201/204 without.
type reply struct {
	status int
	body   any
}

type handler func(exchange) (reply, *refusal)

func (s *Server) serve(w http.ResponseWriter, r *http.Request) {
	s.log.add(Request{Method: r.Method, Path: r.URL.EscapedPath(), Query: r.URL.RawQuery, Host: r.Host})
	if s.faults.strike(w, r) {
		return
	}
	if r.URL.Path == "/metrics/detailed" {
		s.serveDetailedMetrics(w, r)
		return
	}
	if r.URL.Path == "/metrics" {
		s.serveMetrics(w, r)
		return
	}
	if r.Method == http.MethodPost && strings.HasSuffix(r.URL.Path, "/get") {
		s.runRehearsals()
	}
	s.mu.Lock()
	answer, refused := s.answer(r)
	s.mu.Unlock()
	switch {
	case refused != nil:
		refused.write(w)
	case answer.body == nil:
		w.WriteHeader(answer.status)
	default:
		writeJSON(w, answer.status, answer.body)
	}
}

func (s *Server) answer(r *http.Request) (reply, *refusal) {
	words, ok := segments(r.URL.EscapedPath(), s.faults.decodes())
	if !ok || len(words) == 0 || words[0] != "api" {
		return reply{}, &refusal{status: http.StatusBadRequest} // the handler of static files
	}
	if refused := s.authorize(r); refused != nil {
		return reply{}, refused
	}
	if len(words) == 1 {
		return reply{}, notFound
	}
	if words[1] == "operator-policies" && len(words) == 4 && s.hosting.LocksOperatorPolicies {
		return reply{}, &refusal{http.StatusMethodNotAllowed, "method_not_allowed", "Broker settings disallow editing of operator policies."}
	}
	for _, known := range s.actions() {
		if known.method == r.Method && shaped(known.path, words[1:]) {
			return known.handle(exchange{Request: r, names: words[2:]})
		}
	}
	if r.Method == http.MethodPost {
		return reply{}, notAllowed
	}
	handle := s.route(words[1], len(words)-2, r.Method)
	if handle == nil {
		return reply{}, notFound
	}
	return handle(exchange{Request: r, names: words[2:]})
}

// action is what is done to an object rather than stored. In its path * stands for any name.
type action struct {
	method, path string
	handle       handler
}

func (s *Server) actions() []action {
	return []action{
		{http.MethodPost, "definitions", s.postDefinitions},
		{http.MethodPost, "definitions/*", s.postDefinitions},
		{http.MethodPost, "bindings/*/e/*/*/*", s.postBinding},
		{http.MethodGet, "bindings/*/e/*/*/*", s.bindingsBetween},
		{http.MethodDelete, "bindings/*/e/*/*/*/*", s.bindingsBetween},
		{http.MethodPost, "exchanges/*/*/publish", s.postMessage},
		{http.MethodPost, "queues/*/*/get", s.postGet},
		{http.MethodPost, "queues/*/*/actions", s.postAction},
		{http.MethodPost, "queues/quorum/*/*/replicas/add", s.postReplica},
		{http.MethodPut, "feature-flags/*/enable", s.enableFlag},
		{http.MethodGet, "vhosts/*/permissions", s.listPermitted},
		{http.MethodGet, "users/*/permissions", s.permissionsOf},
		{http.MethodDelete, "topic-permissions/*/*/*", s.deleteTopicPermission},
		{http.MethodGet, "consumers/*", s.listConsumers},
		{http.MethodGet, "consumers", s.ofAllVHosts(s.listConsumers)},
		{http.MethodGet, "channels", s.ofAllVHosts(s.listChannels)},
		{http.MethodGet, "exchanges", s.ofAllVHosts(s.listExchanges)},
		{http.MethodGet, "bindings", s.ofAllVHosts(s.listBindings)},
		{http.MethodGet, "queues/*/*/bindings", s.listBindingsTo},
		{http.MethodGet, "exchanges/*/*/bindings/source", s.listBindingsFrom},
		{http.MethodGet, "vhosts/*/channels", s.listChannels},
		{http.MethodDelete, "connections/username/*", s.disconnect},
		{http.MethodGet, "connections/username/*", s.listUserConnections},
		{http.MethodDelete, "connections/*", s.closeConnection},
		{http.MethodGet, "parameters/" + upstreams + "/*", s.listUpstreams},
		{http.MethodGet, "parameters/" + upstreams, s.ofAllVHosts(s.listUpstreams)},
		{http.MethodPut, "parameters/" + upstreams + "/*/*", s.putFederation},
		{http.MethodDelete, "parameters/" + upstreams + "/*/*", s.deleteUpstream},
		{http.MethodGet, "federation-links/*", s.listChannels}, // there are none of either
	}
}

// ofAllVHosts joins the lists of all vhosts that the user has access to, and returns a page of them if the request names one.
func (s *Server) ofAllVHosts(list handler) handler {
	return func(r exchange) (reply, *refusal) {
		rows := []map[string]any{}
		for _, vhost := range slices.Sorted(maps.Keys(s.vhosts)) {
			if answer, refused := list(exchange{Request: r.Request, names: []string{vhost}}); refused == nil {
				rows = append(rows, answer.body.([]map[string]any)...)
			}
		}
		if !r.URL.Query().Has("page") {
			return reply{http.StatusOK, rows}, nil
		}
		return pageOf(r, len(rows), rows, func(page []map[string]any) any { return page })
	}
}

func shaped(path string, words []string) bool {
	return slices.EqualFunc(strings.Split(path, "/"), words, func(want, got string) bool { return want == "*" || want == got })
}

// segments takes a path apart as the broker's web server does: split, decode each, then resolve dots.
func segments(path string, decodedBefore bool) ([]string, bool) {
	if decodedBefore {
		decoded, err := url.PathUnescape(path)
		if err != nil {
			return nil, false
		}
		path = decoded
	}
	var words []string
	for _, part := range strings.Split(strings.TrimPrefix(path, "/"), "/") {
		word, err := url.PathUnescape(part)
		if err != nil {
			return nil, false
		}
		switch {
		case word == ".":
		case word == "..":
			if len(words) > 0 {
				words = words[:len(words)-1]
			}
		default:
			words = append(words, word)
		}
	}
	return words, true
}

func (s *Server) authorize(r *http.Request) *refusal {
	username, password, given := r.BasicAuth()
	switch {
	case !given:
		return &refusal{status: http.StatusUnauthorized}
	case s.faults.refusesAll():
		return &refusal{http.StatusUnauthorized, "not_authorized", "Login failed"}
	}
	if reason := s.refuses(username, password); reason != "" {
		return &refusal{http.StatusUnauthorized, "not_authorized", reason}
	}
	return nil
}

// vhostOf finds the vhost that a request is about. Before 4.x a user without permission gets 401, then 404.
func (s *Server) vhostOf(name string) (*vhost, *refusal) {
	v := s.vhosts[name]
	switch {
	case v == nil:
		return nil, notFound
	case s.forbidden[name] && s.mirrors:
		return nil, &refusal{http.StatusUnauthorized, "not_authorised", "User not authorised to access virtual host"}
	case s.forbidden[name]:
		return nil, &refusal{http.StatusNotFound, "not_found", "Not Found"}
	}
	return v, nil
}

// route finds the handler for a resource with that many names behind it; nil is an unknown path.
func (s *Server) route(word string, names int, method string) handler {
	only := func(h handler) handler {
		if method != http.MethodGet {
			return func(exchange) (reply, *refusal) { return reply{}, notAllowed }
		}
		return h
	}
	byMethod := func(get, put, remove handler) handler {
		h := map[string]handler{http.MethodGet: get, http.MethodPut: put, http.MethodDelete: remove}[method]
		if h == nil {
			return only(nil)
		}
		return h
	}
	// A list, and what one of it answers that has so many names; fewer names are of the list.
	found, known := map[string]struct {
		list, get, put, remove handler
		names                  int
	}{
		"overview":          {list: s.getOverview},
		"nodes":             {list: s.getNodes},
		"whoami":            {list: s.getWhoAmI},
		"definitions":       {list: s.getDefinitions},
		"connections":       {list: s.listConnections},
		"health":            {get: s.getHealth, names: 2},
		"vhosts":            {s.listVHosts, s.getVHost, s.putVHost, s.deleteVHost, 1},
		"global-parameters": {list: s.listParameters},
		"parameters":        {s.listShovels, nil, s.putShovel, s.deleteShovel, 3},
		"shovels":           {list: s.runningShovels, names: 2},
		"permissions":       {list: s.listPermissions, put: s.putPermission, remove: s.deletePermission, names: 2},
		"topic-permissions": {list: s.listTopicPermissions, put: s.putTopicPermission, names: 2},
		"users":             {s.listUsers, s.getUser, s.putUser, s.deleteUser, 1},
		"vhost-limits":      {list: s.listVHostLimits, put: s.putLimit(false), remove: s.deleteLimit(false), names: 2},
		"user-limits":       {list: s.listUserLimits, put: s.putLimit(true), remove: s.deleteLimit(true), names: 2},
		"policies":          {s.listPolicies, s.getPolicy, s.putPolicy, s.deletePolicy, 2},
		"operator-policies": {s.listPolicies, s.getPolicy, s.putPolicy, s.deletePolicy, 2},
		"queues":            {s.listQueues, s.getQueue, s.putQueue, s.deleteQueue, 2},
		"exchanges":         {s.listExchanges, s.getExchange, s.putExchange, s.deleteExchange, 2},
		"bindings":          {list: s.listBindings, names: 2},

		"feature-flags":       {list: s.listFlags},
		"deprecated-features": {list: s.listDeprecated, names: 2},
	}[word]
	switch {
	case !known:
		return nil
	case names < max(found.names, 1):
		return only(found.list)
	case names == found.names:
		return byMethod(found.get, found.put, found.remove)
	}
	return nil
}
