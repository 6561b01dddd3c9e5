if [ "$(rabbitmqctl -q eval '@HOW_TO_STOP@')" = hand_over ]; then
  rabbitmq-upgrade -q drain -t 60
  [ "$(rabbitmqctl -q eval '@ALONE@')" != false ] || exit 0
fi
{ sleep @KILL_AFTER@; kill -KILL "$(cat "@DATA@/$RABBITMQ_NODENAME.pid")"; } > /dev/null 2>&1 &
exit 0
