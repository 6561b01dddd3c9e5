Upgraded = fun(Q) ->
  case catch ra:member_overview(amqqueue:get_pid(Q)) of
    {ok, #{effective_machine_version := Version}, _} -> Version >= 4;
    _ -> false
  end
end,
Wait = fun Again(Queues, Tries) ->
  case [Q || Q <- Queues, not Upgraded(Q), rabbit_amqqueue:exists(amqqueue:get_name(Q))] of
    [] -> ok;
    Left when Tries > 0 -> timer:sleep(2000), Again(Left, Tries - 1);
    Left -> error({queues_not_upgraded, lists:sublist([amqqueue:get_name(Q) || Q <- Left], 5)})
  end
end,
Wait(rabbit_amqqueue:list_by_type(quorum), 20).
