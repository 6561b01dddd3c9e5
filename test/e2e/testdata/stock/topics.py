"""oslo.messaging, which gives each connection its own name: `python topics.py server` or `python topics.py caller`."""

import os
import sys
import time

import oslo_messaging
from oslo_config import cfg

from lines import numbers, report

transport = oslo_messaging.get_rpc_transport(cfg.CONF, os.environ["AMQP_URL"].replace("amqp://", "rabbit://"))


class Endpoint:
    def echo(self, _context, text):
        return text


if sys.argv[1] == "server":
    server = oslo_messaging.get_rpc_server(transport, oslo_messaging.Target(topic="compute", server="one"), [Endpoint()], executor="threading")
    server.start()
    while True:
        time.sleep(60)

client = oslo_messaging.get_rpc_client(transport, oslo_messaging.Target(topic="compute"), timeout=5)
for number in numbers():
    report("sent", f"topics#{number}")
    try:
        report("received", client.call({}, "echo", text=f"topics#{number}"))
    except oslo_messaging.MessagingException as error:
        print(repr(error), file=sys.stderr)
    time.sleep(0.3)
