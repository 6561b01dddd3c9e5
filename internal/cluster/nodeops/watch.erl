Every = @EVERY@,
End = fun(Why) ->
  logger:error("~s: the node ends, and its container is started anew", [Why]),
  init:stop(1), timer:sleep(60000), erlang:halt(1)
end,
Waits = fun() ->
  {monitored_by, Callers} = process_info(whereis(global_name_server), monitored_by),
  lists:any(fun(P) -> is_pid(P) andalso node(P) =:= node() andalso process_info(P, current_function) =:= {current_function, {gen, do_call, 4}} end, Callers)
end,
Store = fun(Node) -> catch erpc:call(Node, ra, key_metrics, [{rabbitmq_metadata, Node}], 5000) end,
Contradicts = fun() ->
  Own = {rabbitmq_metadata, node()},
  case {Store(node()), ra:members({local, Own})} of
    {#{state := State, last_index := Last}, {ok, [Own], _}} when State =:= follower; State =:= await_condition ->
      {Last, [Leader || Leader <- nodes(), #{state := leader} <- [Store(Leader)], {ok, Members, _} <- [ra:members({rabbitmq_metadata, Leader})], lists:member(Own, Members)]};
    _ -> false
  end
end,
Khepri = fun() -> (catch rabbit_feature_flags:is_enabled(khepri_db, non_blocking)) =:= true end,
Voters = fun() ->
  ready = rabbit_boot_state:get(),
  case {Khepri(), application:get_env(rabbit, cluster_partition_handling)} of
    {true, _} -> rabbit_khepri:locally_known_nodes();
    {false, {ok, pause_minority}} -> mnesia:system_info(db_nodes)
  end
end,
Most = fun(Nodes) -> All = Voters(), 2 * length(All -- Nodes) < length(All) end,
Fenced = fun Fenced(Runs, WasBack) ->
  receive {_, Runs, _, _, _} -> paused after Every div 2 ->
    Back = (catch Most([node() | nodes()])) =:= true,
    case WasBack andalso Back andalso (catch rabbit_maintenance:is_being_drained_local_read(node()) orelse rabbit_maintenance:resume_all_client_listeners()) of
      Done when Done =:= true; Done =:= ok -> demonitor(Runs, [flush]);
      _ -> Fenced(Runs, Back)
    end
  end
end,
Isolated = fun(Heard) ->
  ready = rabbit_boot_state:get(),
  Silent = [N || {N, {_, Looks}} <- maps:to_list(Heard), Looks * (Every div 10) >= net_kernel:get_net_ticktime() * 500, lists:member(N, Voters())],
  true = Silent =/= [] orelse not Khepri(),
  Reachable = [node() | nodes()] -- Silent,
  true = length(Voters()) > 2 andalso not Most(Reachable),
  logger:warning("~p are unreachable: the node is in a minority, and serves nobody", [Voters() -- Reachable]),
  Runs = monitor(process, rabbit_sup),
  catch rabbit_maintenance:suspend_all_client_listeners(),
  catch [exit(P, kill) || P <- rabbit_networking:local_connections() ++ rabbit_networking:local_non_amqp_connections() ++ rabbit_channel:list_local()],
  [erlang:disconnect_node(N) || N <- Silent],
  Fenced(Runs, false)
end,
Listen = fun Listen(Before) ->
  timer:sleep(Every div 10),
  Heard = maps:from_list([{N, {In, case Before of #{N := {In, Looks}} -> Looks + 1; _ -> 0 end}} || N <- nodes(), {ok, In} <- [catch net_kernel:node_info(N, in)]]),
  catch Isolated(Heard),
  Listen(Heard)
end,
spawn(fun() -> Listen(#{}) end),
Outvoted = fun() ->
  ready = rabbit_boot_state:get(),
  {false, yes} = {Khepri(), mnesia:system_info(is_running)},
  Apart = Voters() -- mnesia:system_info(running_db_nodes),
  Most(Apart) andalso lists:any(fun({ok, Side}) -> Most(Side) andalso Side -- Apart =:= []; (_) -> false end,
    erpc:multicall([N || N <- nodes(), lists:member(N, Apart)], mnesia, system_info, [running_db_nodes], 5000))
end,
spawn(fun Sides() ->
  timer:sleep(Every div 10),
  case catch Outvoted() of true -> End("RabbitMQ runs in a minority and has not paused"); _ -> Sides() end
end),
Statistics = fun() ->
  case {whereis(rabbit_mgmt_agent_sup_sup), whereis(rabbitmq_management)} of
    {Supervisor, undefined} when is_pid(Supervisor) ->
      {ok, _} = supervisor:start_child(Supervisor, #{id => rabbitmq_management, start => {pg, start_link, [rabbitmq_management]}, restart => temporary}),
      logger:warning("The process group of the management statistics had crashed, and is restarted");
    _ -> ok
  end,
  case {whereis(rabbit_mgmt_agent_sup), whereis(rabbit_mgmt_storage), pg:get_local_members(rabbitmq_management, management_db)} of
    {undefined, _, _} -> rabbit_mgmt_agent_sup_sup:start_child();
    {Collector, Storage, []} when is_pid(Storage) -> pg:join(rabbitmq_management, management_db, Collector);
    _ -> ok
  end
end,
Watch = fun Watch(Looks, Stands) ->
  timer:sleep(Every),
  Ready = (catch rabbit_boot_state:get()) =:= ready,
  Starting = fun(Ask) -> try not Ready andalso Ask() catch _:_ -> false end end,
  Hangs = case Starting(Waits) of true -> Looks + 1; _ -> 0 end,
  Contradicted = case {Starting(Contradicts), Stands} of
    {{Last, [Leader | _]}, {Last, Times}} when Times >= 3 ->
      logger:warning("~s still has the lost metadata store of this node as a member, and is to forget it", [Leader]),
      catch erpc:call(Leader, ra, remove_member, [{rabbitmq_metadata, Leader}, {rabbitmq_metadata, node()}], 10000), none;
    {{Last, [_ | _]}, {Last, Times}} -> {Last, Times + 1};
    {{Last, [_ | _]}, _} -> {Last, 1};
    _ -> none
  end,
  case catch rabbit_prelaunch:get_stop_reason() of
    {error, _} -> End("RabbitMQ could not start again");
    _ when Hangs > 9 -> End("RabbitMQ waits in vain for the names of other nodes");
    _ ->
      catch Ready andalso Statistics(),
      Watch(Hangs, Contradicted)
  end
end,
register(warren, spawn(fun() -> Watch(0, none) end)).
