persistent_term:put(warren_stops, true),
Began = erlang:monotonic_time(second),
Listed = fun(Module, Function) -> try Module:Function() catch error:undef -> [] end end,
OnlySmall = fun() ->
  Queues = Listed(rabbit_quorum_queue, list_with_minimum_quorum) ++ Listed(rabbit_stream_queue, list_with_minimum_quorum),
  Components = [C || #{<<"type">> := process} = C <- Listed(rabbit_upgrade_preparation, list_with_minimum_quorum_for_cli)],
  Components =:= [] andalso Queues =/= [] andalso lists:all(fun(Q) -> length(rabbit_amqqueue:get_quorum_nodes(Q)) < 3 end, Queues)
end,
Spared = fun(Check) ->
  rpc:call(node(), rabbit_upgrade_preparation, Check, [1], 10000) =:= true orelse
    Check =:= await_online_quorum_plus_one andalso length(rabbit_nodes:all()) > 2 andalso rpc:call(node(), erlang, apply, [OnlySmall, []], 10000) =:= true
end,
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
