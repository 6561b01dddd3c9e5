cat > @FILE@ <<'END'
@PROGRAM@
END
echo '[file:eval("@FILE@") || {ok, _} <- [init:get_argument(@FLAG@)]].' > @HOME@/.erlang
