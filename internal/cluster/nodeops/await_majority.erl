fun() ->
  Directory = "@DATA@/" ++ os:getenv("RABBITMQ_NODENAME"),
  Members = case file:consult(Directory ++ "/cluster_nodes.config") of {ok, [{All, _}]} -> All; _ -> [] end,
  Flags = case file:consult(Directory ++ "-feature_flags") of {ok, [Enabled]} -> Enabled; _ -> [] end,
  Forced = filelib:is_file(Directory ++ "/force_load"),
  Deadline = erlang:monotonic_time(second) + @SECONDS@,
  MayStart = fun() ->
    Peers = [N || N <- nodes(), lists:member(N, Members)],
    Missing = Members -- [node() | Peers],
    [spawn(net_kernel, connect_node, [N]) || N <- Missing],
    SeenByPeers = lists:append([Seen || {ok, Seen} <- erpc:multicall(Peers, erlang, nodes, [], 5000)]),
    InMajority = 2 * length(Missing) < length(Members),
    ReachesAllThatRun = Missing -- SeenByPeers =:= Missing,
    PausesInMinority = application:get_env(rabbit, cluster_partition_handling) =:= {ok, pause_minority},
    Overdue = not PausesInMinority andalso erlang:monotonic_time(second) > Deadline,
    (InMajority andalso ReachesAllThatRun) orelse Overdue
  end,
  Await = fun Await() -> MayStart() orelse begin timer:sleep(250), Await() end end,
  case length(Members) > 1 andalso not lists:member(khepri_db, Flags) andalso not Forced of
    true ->
      @FIRST_PHASE@,
      io:format("Waiting for connections to a majority of ~w~n", [Members]),
      Await();
    false -> ok
  end
end().
