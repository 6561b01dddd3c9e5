fun() ->
  [_, Host] = string:split(os:getenv("RABBITMQ_NODENAME"), "@"),
  Name = Host ++ ".svc",
  Own = inet:getaddrs(Host, @FAMILY@),
  Deadline = erlang:monotonic_time(second) + @SECONDS@,
  Await = fun
    Await(0) -> ok;
    Await(Remaining) ->
      Answer = inet:getaddrs(Name, @FAMILY@),
      Overdue = erlang:monotonic_time(second) > Deadline,
      if
        Answer =:= Own -> timer:sleep(50), Await(Remaining - 1);
        Overdue -> io:format("DNS still answers ~p for ~s, and the node starts anyway~n", [Answer, Name]);
        true -> timer:sleep(500), Await(@ANSWERS@)
      end
  end,
  io:format("Waiting until DNS resolves ~s to the address of this pod~n", [Name]),
  timer:sleep(1000),
  Await(@ANSWERS@)
end().
