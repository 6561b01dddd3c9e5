"""Two MQTT clients with Eclipse Paho, at QoS 1.

`python devices.py device` has a persistent session, publishes readings and subscribes to commands. `python devices.py hub` has a clean
session, and does the opposite.
"""

import itertools
import os
import queue
import sys
import time
from urllib.parse import urlsplit

from paho.mqtt.client import CallbackAPIVersion, Client

from lines import report

NAME = sys.argv[1]
publishes, subscribes = {"device": ("readings", "commands"), "hub": ("commands", "readings")}[NAME]
broker = urlsplit(os.environ["AMQP_URL"])
acknowledged = queue.Queue()

client = Client(CallbackAPIVersion.VERSION2, client_id=NAME, clean_session=NAME == "hub")
client.username_pw_set(broker.username, broker.password)
client.on_connect = lambda *_: client.subscribe(f"{subscribes}/#", qos=1)
client.on_disconnect = lambda _client, _data, _flags, reason, _properties: print("disconnected:", reason, file=sys.stderr)
client.on_message = lambda _client, _data, message: report("received", message.payload.decode())
client.on_publish = lambda _client, _data, mid, *_: acknowledged.put(mid)
client.connect_async(broker.hostname, broker.port)
client.loop_start()

for number in itertools.count():
    published = client.publish(f"{publishes}/{NAME}", f"{publishes}#{number}", qos=1)
    while acknowledged.get() != published.mid:
        pass
    report("sent", f"{publishes}#{number}")
    time.sleep(0.1)
