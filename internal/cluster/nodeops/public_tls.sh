mkdir -p @DIRECTORY@/warren_tls/ebin @DIRECTORY@/warren_tls/priv/schema
echo '{application, warren_tls, [{vsn, "1"}]}.' > @DIRECTORY@/warren_tls/ebin/warren_tls.app
for options in rabbit.ssl_options rabbitmq_management.ssl_config rabbitmq_web_mqtt.ssl_config rabbitmq_web_stomp.ssl_config; do
  cat <<SCHEMA
{mapping, "@PREFIX@$options", "$options.sni_hosts", [{datatype, string}]}.
{translation, "$options.sni_hosts", fun(Conf) ->
  [{Host, [{certfile, "@CERTIFICATE@"}, {keyfile, "@KEY@"}]} || Host <- string:lexemes(cuttlefish:conf_get("@PREFIX@$options", Conf), ",")]
end}.
SCHEMA
done > @DIRECTORY@/warren_tls/priv/schema/warren_tls.schema
