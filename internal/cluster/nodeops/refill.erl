Coordinator = rabbit_stream_coordinator,
Applied = fun(Server) ->
  case catch ra:local_query(Server, {erlang, is_tuple, []}, 1000) of
    {ok, {{Index, _}, _}, Leader} -> {Index, Leader =:= Server};
    _ -> {-1, false}
  end
end,
Raft = fun(Name, Nodes, Command) ->
  case [{Index, N} || N <- Nodes, {Index, true} <- [Applied({Name, N})]] of
    [] -> leaderless;
    Leaders ->
      {Index, Leader} = lists:max(Leaders),
      {Own, _} = Applied({Name, node()}),
      Own >= Index orelse ra:pipeline_command({Name, Leader}, Command),
      {Index, Own}
  end
end,
Stored = fun(Name) ->
  Member = (catch Coordinator:local_pid(Name)),
  Directory = osiris_log:directory(Name),
  case {Member, file:list_dir(Directory), catch osiris_log:overview(Directory)} of
    {{ok, Pid}, Files, _} when Files =:= {error, enoent}; Files =:= {ok, []} -> exit(Pid, kill), -2;
    {{ok, _}, _, {empty, _}} -> -1;
    {{ok, _}, _, {{_, Offset}, _}} when is_integer(Offset) -> Offset;
    _ -> -2
  end
end,
Stream = fun(Q) ->
  Writer = amqqueue:get_pid(Q),
  case catch osiris_writer:query_replication_state(Writer) of
    #{node(Writer) := {Last, _}} -> {Last, Stored(maps:get(name, amqqueue:get_type_state(Q)))};
    _ -> leaderless
  end
end,
Queue = fun(Resource) ->
  case rabbit_amqqueue:lookup(Resource) of
    {error, not_found} -> {0, 0};
    {ok, Q} ->
      case amqqueue:get_pid(Q) of
        {Name, _} -> Raft(Name, rabbit_nodes:all(), rabbit_fifo:make_purge_nodes([]));
        _ -> Stream(Q)
      end
  end
end,
Start = fun(Peer, Members) ->
  Directory = erpc:call(Peer, ra_env, server_data_dir, [coordination, erpc:call(Peer, ra_directory, uid_of, [coordination, Coordinator])]),
  {ok, Config} = erpc:call(Peer, ra_log, read_config, [Directory]),
  Id = ra:new_uid(atom_to_binary(Coordinator)),
  Own = #{id => {Coordinator, node()}, uid => Id, log_init_args => #{uid => Id}, initial_members => Members},
  ra:start_server(coordination, maps:merge(Config, Own))
end,
Coordinate = fun() ->
  case [{N, Members} || N <- rabbit_nodes:all(), {ok, Members, _} <- [catch ra:members({local, {Coordinator, N}}, 1000)],
                        lists:member({Coordinator, node()}, Members)] of
    [] -> {0, 0};
    [{Peer, Members} | _] ->
      ra_directory:uid_of(coordination, Coordinator) =:= undefined andalso Start(Peer, Members),
      Raft(Coordinator, [N || {_, N} <- Members], {nodeup, node()})
  end
end,
Check = fun(What, Goal) ->
  case (case What of Coordinator -> Coordinate(); _ -> Queue(What) end) of
    leaderless -> [{What, Goal, "has no leader"}];
    {Last, Own} -> [{What, min(Goal, Last), "is still being copied"} || Own < min(Goal, Last)]
  end
end,
End = erlang:monotonic_time(second) + @SECONDS@,
Await = fun Await(Open) ->
  Left = lists:append([Check(What, Goal) || {What, Goal, _} <- Open]),
  case Left =:= [] orelse erlang:monotonic_time(second) > End of
    true -> Left;
    false -> timer:sleep(1000), Await(Left)
  end
end,
Queues = [amqqueue:get_name(Q) || Q <- rabbit_amqqueue:list_local_quorum_queues() ++ rabbit_amqqueue:list_local_stream_queues()],
Text = fun(What) when What =:= Coordinator -> "the stream coordinator"; (Resource) -> rabbit_misc:rs(Resource) end,
Left = lists:keysort(3, Await([{What, infinity, ""} || What <- [Coordinator | Queues]])),
[io:format("~ts ~s; ", [Text(What), Why]) || {What, _, Why} <- lists:sublist(Left, 5)],
length(Left).
