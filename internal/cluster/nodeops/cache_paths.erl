spawn(fun Cache() ->
  case application:get_env(rabbit, plugins_dir) of
    undefined -> timer:sleep(20), Cache();
    _ -> erlang:function_exported(code, set_path, 2) andalso code:set_path(code:get_path(), cache)
  end
end).
