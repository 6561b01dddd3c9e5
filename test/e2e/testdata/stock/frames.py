"""stomp.py: `python frames.py listener` subscribes to a queue, and `python frames.py sender` sends to it with receipts.

The library does not reconnect, so each process ends with its connection.
"""

import os
import sys
import time
from urllib.parse import urlsplit

import stomp

from lines import numbers, report

broker = urlsplit(os.environ["AMQP_URL"])
connection = stomp.Connection([(broker.hostname, 61613)], vhost=broker.path[1:])


class Listener(stomp.ConnectionListener):
    def on_message(self, frame):
        report("received", frame.body)
        connection.ack(frame.headers["message-id"], frame.headers["subscription"])

    def on_receipt(self, frame):
        report("sent", frame.headers["receipt-id"])


connection.set_listener("", Listener())
connection.connect(broker.username, broker.password, wait=True)
if sys.argv[1] == "listener":
    connection.subscribe("/queue/frames", id="1", ack="client-individual")
for number in numbers():
    if not connection.is_connected():
        sys.exit("disconnected")
    if sys.argv[1] == "sender":
        connection.send("/queue/frames", f"frames#{number}", persistent="true", receipt=f"frames#{number}")
    time.sleep(0.3)
