package desired

import (
	"fmt"
	"time"

	"github.com/warren-mq/warren/api/v1alpha1"
)

const watchFile = homeFolder + "/.watch.erl"

// WatchFlag marks the Erlang of a node: the commands beside it read the same home folder.
const WatchFlag = "-warren"

// watch runs inside each node, and looks every so many milliseconds.
//
// RabbitMQ stops while its node is in a minority, and starts again by itself. When that start fails, Erlang goes on without it: the
// container runs, nothing listens, and nobody starts it again. So the node ends, and the kubelet does. What has not ended after a minute is killed: RabbitMQ may hang while it stops.
//
// A start can also hang for ever in Erlang's global names, when nodes restart one after the other: up to 3.10.9 and 3.11.0 RabbitMQ's own way out of that does nothing on
// Erlang 25.1 and later (https://github.com/rabbitmq/rabbitmq-server/issues/6034). Who has waited for them for ten looks before RabbitMQ runs, waits in vain: so
// long a host that is cut off may go unnoticed.
//
// From 4.0 on a node with an empty disk can hang too: the others still have it as a member of the metadata store, and when they reach it after it has chosen itself as the leader of
// its own new one, its entries may contradict theirs, and are sent for again and again; RabbitMQ then fails to enable its feature flags, at every start anew. Once they have
// forgotten that member, the start goes on, and the node joins them. Nothing is lost by that: its own store knows of no other node.
//
// With Mnesia a node that has lost the others asks once whether it is in a minority. If the network is back by then, it never pauses, and serves a copy of its own for
// ever (seen on 3.10.8). So a node ends when another one runs in a majority without it. What it alone confirms is lost, so this is looked for ten times as often.
//
// A node that is cut off harms its clients. With Khepri it stays ready, and its consumers get nothing for as long as the cut lasts (seen on 4.3.6). With Mnesia it pauses
// too late: Erlang gives up its connections one by one, up to a quarter of the tick time apart, and in between mirrored queues confirm what no mirror has (seen on 3.10.8).
// So one that has heard no majority for half the tick time ends its clients' connections, gives up all silent ones at once, and lets nobody in until RabbitMQ has paused or
// a majority is back. Looks are counted, not seconds: a node that stood still itself has not listened. It takes two looks at a majority to let clients in, so that
// a node that missed its pause has ended before.
//
// What collects a node's statistics can crash for good when nodes connect to one another anew (seen on 3.10); the node then says no figures and no
// alarms until it is restarted. So it is started again.
const watch = `Every = %d,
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
  [_ | _] = Silent = [N || {N, {_, Looks}} <- maps:to_list(Heard), Looks * (Every div 10) >= net_kernel:get_net_ticktime() * 500, lists:member(N, Voters())],
  true = length(Voters()) > 2 andalso not Most([node() | nodes()] -- Silent),
  logger:warning("~p are silent: the node is in a minority, and serves nobody", [Silent]),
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
      case {whereis(rabbit_mgmt_agent_sup_sup), whereis(rabbit_mgmt_agent_sup)} of
        {Agent, undefined} when Ready, is_pid(Agent) -> catch rabbit_mgmt_agent_sup_sup:start_child();
        _ -> ok
      end,
      Watch(Hangs, Contradicted)
  end
end,
register(warren, spawn(fun() -> Watch(0, none) end)).`

// Watch is the Erlang program that looks after a node from inside.
func Watch(every time.Duration) string { return fmt.Sprintf(watch, every.Milliseconds()) }

// cachePaths has Erlang remember what the folders of its code hold, from Erlang 26 on. RabbitMQ adds those of all plugins without that, just before it sets plugins_dir,
// and each module is then looked for in each of them: a fifth of the CPU time of a start (4.3.6). The folders of plugins that are enabled it adds anew, and they are read anew.
const cachePaths = `spawn(fun Cache() ->
  case application:get_env(rabbit, plugins_dir) of
    undefined -> timer:sleep(20), Cache();
    _ -> erlang:function_exported(code, set_path, 2) andalso code:set_path(code:get_path(), cache)
  end
end).
`

// Watches continues a script that prepares a node's home folder. Erlang evaluates .erlang before anything else; what a flag such as -eval names waits until
// RabbitMQ has started, which it may never do.
func Watches(every time.Duration) string {
	return fmt.Sprintf(`
cat > %[1]s <<'END'
%[2]s
END
echo '[file:eval("%[1]s") || {ok, _} <- [init:get_argument(%[3]s)]].' > %[4]s/.erlang`, watchFile, cachePaths+Watch(every), WatchFlag[1:], homeFolder)
}

// watchdog is Watches unless the spec turns it off.
func (in Input) watchdog() string {
	if in.Cluster.Spec.Erlang.Watchdog == v1alpha1.WatchdogDisabled {
		return ""
	}
	return Watches(10 * time.Second)
}
