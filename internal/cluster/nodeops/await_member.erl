fun() ->
  Listed = fun() ->
    Text = case file:read_file("@MEMBERS@") of {ok, Content} -> Content; _ -> <<>> end,
    [binary_to_atom(Name) || <<"@KEY@", Line/binary>> <- string:split(Text, "\n", all), [_, Name] <- [string:split(Line, " = ")]]
  end,
  Runs = fun(Node) -> (catch erpc:call(Node, rabbit, is_running, [], 5000)) =:= true end,
  LeaveSchema = fun(Peer) ->
    try
      UsesMnesia = is_pid(erpc:call(Peer, erlang, whereis, [mnesia_sup], 5000)),
      InSchema = UsesMnesia andalso lists:member(node(), erpc:call(Peer, mnesia, system_info, [db_nodes], 5000)),
      [{atomic, ok} = erpc:call(Peer, mnesia, del_table_copy, [schema, node()], 60000) || InSchema],
      true
    catch _:Why -> io:format("~s cannot remove this node from its schema yet: ~0p~n", [Peer, Why]), false
    end
  end,
  Await = fun Await() ->
    Others = Listed() -- [node()],
    Running = lists:filter(Runs, Others),
    case Others =:= [] orelse lists:any(LeaveSchema, Running) of
      true -> Running;
      false -> timer:sleep(1000), Await()
    end
  end,
  JoinOnly = fun
    ([]) -> ok;
    (Peers) ->
      Configured = maps:from_list(application:get_env(rabbit, cluster_formation, [])),
      Formation = maps:to_list(Configured#{peer_discovery_backend => rabbit_peer_discovery_classic_config, discovery_retry_limit => 1 bsl 32}),
      application:set_env([{rabbit, [{cluster_formation, Formation}, {cluster_nodes, {[node() | Peers], disc}}]}], [{persistent, true}])
  end,
  HasServed = filelib:is_dir("@DATA@/" ++ os:getenv("RABBITMQ_NODENAME") ++ "/msg_stores"),
  case not HasServed andalso Listed() =/= [] of
    true ->
      @FIRST_PHASE@,
      Directory = case rabbit_prelaunch:get_context() of
        #{mnesia_dir := Path} -> pg:start(pg), Path;
        #{data_dir := Path} -> Path
      end,
      case lists:member(file:list_dir(Directory), [{error, enoent}, {ok, []}]) of
        true ->
          io:format("Waiting for a running member of the cluster, because this node has no data: ~w~n", [Listed() -- [node()]]),
          JoinOnly(Await());
        false -> JoinOnly(Listed() -- [node()])
      end;
    false -> ok
  end
end().
