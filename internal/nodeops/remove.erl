By = <<"warren">>,
Of = fun(Policy, Policies) ->
  [Name || P <- Policies, {name, Name} <- P, re:run(Name, "~[0-9a-f]{12}-[0-9.]+$") =/= nomatch,
    re:replace(Name, "~[^~]*$", "", [{return, binary}]) =:= Policy]
end,
Remove = fun
  ({user, Name, Marker}) ->
    [ok = rabbit_auth_backend_internal:delete_user(Name, By) || {ok, U} <- [rabbit_auth_backend_internal:lookup_user(Name)],
      lists:member(binary_to_atom(Marker, utf8), internal_user:get_tags(U))];
  ({policy, Name, VHost}) ->
    [ok = rabbit_policy:delete(VHost, N, By) || rabbit_vhost:exists(VHost), N <- [Name | Of(Name, rabbit_policy:list(VHost))],
      rabbit_policy:lookup(VHost, N) =/= not_found];
  ({operator_policy, Name, VHost}) ->
    [ok = rabbit_policy:delete_op(VHost, N, By) || rabbit_vhost:exists(VHost), N <- [Name | Of(Name, rabbit_policy:list_op(VHost))],
      rabbit_policy:lookup_op(VHost, N) =/= not_found]
end,
lists:foreach(Remove, [@REMOVALS@]).
