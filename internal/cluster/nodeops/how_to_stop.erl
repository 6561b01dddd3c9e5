persistent_term:put(warren_stops, true),
Began = erlang:monotonic_time(second),
Spared = fun(Check) -> rpc:call(node(), rabbit_upgrade_preparation, Check, [1], 10000) =:= true end,
Wait = fun Wait(Known, Heard) ->
  Now = erlang:monotonic_time(second),
  All = rabbit_nodes:all(),
  Others = All -- [node()],
  There = [N || N <- Others, lists:member(N, nodes())],
  Said = lists:zip(There, erpc:multicall(There, persistent_term, get, [warren_stops, false], 5000)),
  Staying = [N || {N, {ok, false}} <- Said],
  Stopping = lists:usort(Known ++ [N || {N, {ok, true}} <- Said]) -- Staying,
  Last = case Staying of [] -> Heard; _ -> Now end,
  Together = Others =/= [] andalso Others -- Stopping =:= [] orelse Now - Last >= @SHORT_WAIT@ orelse not rabbit:is_booted(),
  Patience = case Others of [_] -> @SHORT_WAIT@; _ -> @LONG_WAIT@ end,
  if
    Together -> go;
    true ->
      case All =:= [node()] orelse Now - Began >= Patience orelse Now - Began >= 3 andalso lists:all(Spared, [@CHECKS@]) of
        true -> hand_over;
        false -> timer:sleep(500), Wait(Stopping, Last)
      end
  end
end,
How = Wait([], Began),
application:set_env(rabbit, cluster_partition_handling, ignore),
How.
