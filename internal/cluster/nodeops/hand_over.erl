Length = fun(Queue) -> (element(5, Queue)):depth(element(6, Queue)) end,
Unconfirmed = fun(Queue) -> map_size(element(13, Queue)) end,
Now = fun() -> erlang:monotonic_time(millisecond) end,

Drain = fun Drain(Queue, Deadline) ->
  case Length(Queue) > 0 andalso Now() < Deadline of
    false -> Queue;
    true ->
      receive
        {'$gen_cast', Cast} when element(1, Cast) =:= ack; element(1, Cast) =:= complete;
            element(1, Cast) =:= notify_sent; element(1, Cast) =:= resume ->
          Drain(element(2, rabbit_amqqueue_process:handle_cast(Cast, Queue)), Deadline)
      after 100 -> Drain(Queue, Deadline)
      end
  end
end,

Confirm = fun Confirm(Queue, Deadline) ->
  Synced = element(2, rabbit_amqqueue_process:handle_info(timeout, Queue)),
  case Unconfirmed(Synced) > 0 andalso Now() < Deadline of
    false -> Synced;
    true ->
      receive
        {'$gen_cast', {run_backing_queue, _, _} = Cast} ->
          Confirm(element(2, rabbit_amqqueue_process:handle_cast(Cast, Synced)), Deadline)
      after 100 -> Confirm(Synced, Deadline)
      end
  end
end,

Start = fun(Name, Node) ->
  {ok, Record} = rabbit_amqqueue:lookup(Name),
  Mode = [recovery || erlang:function_exported(rabbit_amqqueue_sup_sup, start_queue_process, 3)],
  Pid = case apply(rabbit_amqqueue_sup_sup, start_queue_process, [Node, Record | Mode]) of {ok, Started} -> Started; Started -> Started end,
  gen_server2:call(Pid, {init, {no_barrier, non_clean_shutdown}}, infinity)
end,
Process = fun(Name) -> {ok, Record} = rabbit_amqqueue:lookup(Name), amqqueue:get_pid(Record) end,

Forward = fun Forward(New) ->
  receive
    {'$gen_cast', Cast} = Message when element(1, Cast) =:= deliver -> New ! Message, Forward(New)
  after 2000 -> process_flag(trap_exit, false), exit(self(), shutdown), timer:sleep(infinity)
  end
end,
Replace = fun(Name, Node, Caller) ->
  Outcome = (catch Start(Name, Node)),
  New = case Outcome of {new, Record} -> amqqueue:get_pid(Record); _ -> Process(Name) end,
  case New =:= self() of
    true -> Caller ! {Name, {not_started, Outcome}};
    false -> catch rabbit_core_metrics:queue_deleted(Name), Caller ! {Name, ok}, Forward(New)
  end
end,

Check = fun(Server) ->
  {gs2_state, rabbit_amqqueue_process} = {element(1, Server), element(5, Server)},
  rabbit_priority_queue = element(5, element(4, Server)),
  true = is_integer(Length(element(4, Server))),
  true = is_integer(Unconfirmed(element(4, Server))),
  case priority_queue:len(element(8, Server)) of 0 -> idle; _ -> busy end
end,
HandOver = fun(Server, Name, Node, Caller) ->
  case catch Check(Server) of
    busy -> Caller ! {Name, busy}, Server;
    idle ->
      Drained = Drain(element(4, Server), Now() + 2000),
      Queue = Confirm(Drained, Now() + 2000),
      case Length(Queue) of
        0 -> catch Replace(Name, Node, Caller);
        Left -> Caller ! {Name, {messages, Left}}
      end,
      setelement(4, Server, Queue);
    _ -> Caller ! {Name, unexpected_state}, Server
  end
end,

Try = fun Try(Name, Node, Tries) ->
  Caller = self(),
  Old = Process(Name),
  {_, Monitor} = spawn_monitor(fun() ->
    exit(catch sys:replace_state(Old, fun(Server) -> HandOver(Server, Name, Node, Caller) end, infinity))
  end),
  receive
    {Name, busy} when Tries > 0 -> timer:sleep(5), Try(Name, Node, Tries - 1);
    {Name, Result} -> Result;
    {'DOWN', Monitor, _, _, _} -> unexpected_state
  end
end,
Move = fun(VHost, QueueName, Node, _) ->
  Name = rabbit_misc:r(VHost, queue, QueueName),
  case node(Process(Name)) =:= node() of
    true -> Try(Name, Node, 200);
    false -> ok
  end
end
