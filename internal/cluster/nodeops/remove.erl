By = <<"warren">>,
Get = fun proplists:get_value/2,
Family = fun(P) -> re:replace(Get(name, P), "~[0-9a-f]{12}-[0-9.]+$", "", [{return, binary}]) end,
Costs = fun(P) ->
  [] =/= [Key || {Key, _} <- rabbit_data_coercion:to_proplist(Get(definition, P)),
    lists:member(Key, [<<"max-length">>, <<"max-length-bytes">>, <<"message-ttl">>, <<"expires">>, <<"max-age">>])]
end,
Covering = fun(Policies) ->
  [P || P <- Policies, Other <- Policies, Get(priority, Other) =< Get(priority, P), Family(Other) =/= Family(P), Costs(Other)]
end,
Needed = fun(VHost) ->
  {Policies, Operators} = {rabbit_policy:list(VHost), rabbit_policy:list_op(VHost)},
  Matches = lists:usort([{rabbit_policy:match_all(Q, Policies), rabbit_policy:match_all(Q, Operators)} || Q <- rabbit_amqqueue:list(VHost)]),
  [{policy, Family(P), VHost} || {Ps, Os} <- Matches, P <- case lists:any(Costs, Os) of true -> Ps; false -> Covering(Ps) end] ++
    [{operator_policy, Family(P), VHost} || {_, Os} <- Matches, P <- Covering(Os)]
end,
Of = fun(Name, Policies) -> lists:sort([Get(name, P) || P <- Policies, Family(P) =:= Name]) end,
Remove = fun
  ({user, Name, Marker}) ->
    [ok = rabbit_auth_backend_internal:delete_user(Name, By) || {ok, U} <- [rabbit_auth_backend_internal:lookup_user(Name)],
      lists:member(binary_to_atom(Marker, utf8), internal_user:get_tags(U))];
  ({policy, Name, VHost}) ->
    [ok = rabbit_policy:delete(VHost, N, By) || rabbit_vhost:exists(VHost), N <- Of(Name, rabbit_policy:list(VHost))];
  ({operator_policy, Name, VHost}) ->
    [ok = rabbit_policy:delete_op(VHost, N, By) || rabbit_vhost:exists(VHost), N <- Of(Name, rabbit_policy:list_op(VHost))]
end,
Round = fun Again(Removals) ->
  VHosts = lists:usort([VHost || {Kind, _, VHost} <- Removals, Kind =/= user, rabbit_vhost:exists(VHost)]),
  Keep = sets:from_list(lists:flatmap(Needed, VHosts)),
  case lists:partition(fun(R) -> sets:is_element(R, Keep) end, Removals) of
    {Kept, []} -> Kept;
    {Kept, Free} -> lists:foreach(Remove, Free), Again(Kept)
  end
end,
[erlang:crc32([VHost, 0, Name]) || {_, Name, VHost} <- Round([@REMOVALS@])].
