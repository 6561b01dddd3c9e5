ulimit -S -n @OPEN_FILES@ 2> /dev/null || ulimit -S -n "$(ulimit -H -n)"
export ERL_MAX_PORTS="${ERL_MAX_PORTS:-@PORTS@}"
if [ -f /etc/rabbitmq/rabbitmq-env.conf ]; then . /etc/rabbitmq/rabbitmq-env.conf; fi
