Boot = fun Boot() ->
  case catch rabbit_boot_state:get() of
    ready -> ok;
    _ ->
      catch [mnesia:force_load_table(T) || yes <- [mnesia:system_info(is_running)], T <- mnesia:system_info(local_tables), T =/= schema],
      timer:sleep(1000),
      Boot()
  end
end,
Boot(),
Settled = fun(Name) ->
  case catch ra:members({local, {Name, node()}}, 5000) of
    {ok, Members, _} when length(Members) < 3 -> true;
    {error, noproc} -> Name =:= rabbit_stream_coordinator;
    _ -> case catch ra:consistent_query({Name, node()}, {erlang, is_tuple, []}, 5000) of {ok, _, _} -> true; _ -> false end
  end
end,
Await = fun Await(Name, Tries) ->
  case Settled(Name) of
    true -> ok;
    false when Tries > 1 -> timer:sleep(1000), Await(Name, Tries - 1);
    false -> error({no_leader, Name})
  end
end,
Queues = [element(1, amqqueue:get_pid(Q)) || Q <- rabbit_amqqueue:list_local_quorum_queues()],
lists:foreach(fun(Name) -> Await(Name, 15) end, [rabbit_stream_coordinator | Queues]).
