Nodes = @NODES@,
@ON_ALL@
All(erlang, system_flag, [microstate_accounting, false]), All(erlang, system_flag, [schedulers_online, @COUNT@]).
