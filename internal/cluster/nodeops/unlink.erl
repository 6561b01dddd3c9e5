Named = fun(Name, Rest) -> re:run(Name, "^warren-[0-9a-f]{12}-[0-9a-f]{16}" ++ Rest) =/= nomatch end,
Link = fun(Name) -> Named(Name, "") andalso not Named(Name, "-relay-([0-9a-f]+)-\\1$") end,
By = <<"warren">>,
[ok = rabbit_runtime_parameters:clear(proplists:get_value(vhost, P), Component, Name, By) ||
  P <- rabbit_runtime_parameters:list(), {component, Component} <- P, {name, Name} <- P,
  lists:member(Component, [<<"shovel">>, <<"federation-upstream">>]), Link(Name)],
[ok = rabbit_auth_backend_internal:delete_user(Name, By) || U <- rabbit_auth_backend_internal:list_users(), {user, Name} <- U, Link(Name)],
[ok = rabbit_exchange:delete(X, false, By) ||
  {resource, _, exchange, Name} = X <- rabbit_exchange:list_names(), Named(Name, "-relay-(durable|transient)$")],
ok.
