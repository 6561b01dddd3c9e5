octets() { od -An -v -tu1 | tr -s ' \n' , | sed 's/^,//; s/,$//'; }
printf 'User = <<%s>>, Password = <<%s>>, By = <<"warren">>, ok = case rabbit_auth_backend_internal:exists(User) of
true -> rabbit_auth_backend_internal:change_password(User, Password, By);
false -> rabbit_auth_backend_internal:add_user(User, Password, By) end.
' "$(printf %s "$2" | octets)" "$(octets < "$3")" > "$HOME/login"
rabbitmqctl -n "$1" eval_file "$HOME/login"
