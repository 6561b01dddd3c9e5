erl +S 1 +Q 1024 -noinput -eval 'timer:apply_after(10000, erlang, halt, []),
Accepts = fun(Address) -> element(1, gen_tcp:connect(Address, @PORT@, [@FAMILY@], 1000)) =:= ok end,
Admitted = fun() -> case inet:getaddrs("@HOST@", @FAMILY@) of {ok, Addresses} -> lists:all(Accepts, Addresses); _ -> false end end,
Await = fun Again() -> Admitted() orelse begin timer:sleep(200), Again() end end,
Await(), halt().' || true
