% @ID@
Nodes = @NODES@, One = @COUNT@, Other = @OTHER@,
@ON_ALL@
Sum = fun lists:sum/1,
Messages = fun() -> Sum([V || Counters <- All(rabbit_global_counters, overview, []), Of <- maps:values(Counters),
  {K, V} <- maps:to_list(Of), K =:= messages_received_total orelse K =:= messages_delivered_total]) end,
Quota = fun(Key) -> Sum([binary_to_integer(V) || File <- ["/sys/fs/cgroup/cpu.stat", "/sys/fs/cgroup/cpu/cpu.stat"],
  {ok, Text} <- All(file, read_file, [File]), Line <- binary:split(Text, <<"\n">>, [global]), [K, V] <- [binary:split(Line, <<" ">>)], K =:= Key]) end,
Count = fun(N) ->
  States = [Of || Threads <- All(erlang, statistics, [microstate_accounting]), #{type := scheduler, id := I, counters := Of} <- Threads, I =< N],
  [erlang:monotonic_time(millisecond), Messages(), Sum([Total || {Total, _} <- All(erlang, statistics, [runtime])]),
   Sum([maps:get(sleep, Of) || Of <- States]), Sum([Sum(maps:values(Of)) || Of <- States]), Quota(<<"nr_periods">>), Quota(<<"nr_throttled">>)]
end,
Look = fun Look(Until, Looks, Queued, Late) ->
  case erlang:monotonic_time(millisecond) < Until of
    true ->
      Waiting = Sum(All(erlang, statistics, [total_run_queue_lengths])),
      Slept = Sum([Took - 11000 || {Took, ok} <- All(timer, tc, [timer, sleep, [10]])]),
      Look(Until, Looks + length(Nodes), Queued + Waiting, Late + Slept);
    false -> [Looks, Queued, Late]
  end
end,
Turn = fun(N) ->
  All(erlang, system_flag, [schedulers_online, N]),
  timer:sleep(2000),
  Before = Count(N),
  Looks = Look(erlang:monotonic_time(millisecond) + 8000, 0, 0, 0),
  [N] ++ lists:zipwith(fun(A, B) -> A - B end, Count(N), Before) ++ Looks
end,
try
  All(erlang, system_flag, [microstate_accounting, true]),
  io:format("~w~n", [[Turn(N) || N <- [One, Other, One, Other, One, Other, One]]])
after
  erpc:multicall(Nodes, erlang, system_flag, [schedulers_online, One]),
  erpc:multicall(Nodes, erlang, system_flag, [microstate_accounting, false])
end.
