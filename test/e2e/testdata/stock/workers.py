"""`python workers.py polled` polls with basic.get, and `python workers.py exclusive` is an exclusive consumer.

Both use pika, and publish to their own queue on a second connection.
"""

import itertools
import os
import sys
import threading
import time

import pika

from lines import report

FLOW = sys.argv[1]
QUEUE = f"{FLOW}.jobs"
numbers = itertools.count()


def publish(channel):
    channel.confirm_delivery()
    for number in numbers:
        channel.basic_publish("", QUEUE, f"{FLOW}#{number}", pika.BasicProperties(delivery_mode=2), mandatory=True)
        report("sent", f"{FLOW}#{number}")
        channel.connection.sleep(0.1)


def handle(channel, method, _, body):
    report("received", body.decode())
    channel.basic_ack(method.delivery_tag)


def poll(channel):
    while True:
        method, properties, body = channel.basic_get(QUEUE)
        if method:
            handle(channel, method, properties, body)
        else:
            channel.connection.sleep(0.2)


def consume(channel):
    channel.basic_qos(prefetch_count=20)
    channel.basic_consume(QUEUE, handle, exclusive=True)
    channel.start_consuming()


def reconnecting(work):
    while True:
        try:
            with pika.BlockingConnection(pika.URLParameters(os.environ["AMQP_URL"])) as connection:
                channel = connection.channel()
                channel.queue_declare(QUEUE, durable=True)
                work(channel)
        except (pika.exceptions.AMQPError, OSError) as error:
            print(f"{work.__name__}: {error!r}", file=sys.stderr)
        time.sleep(1)


threading.Thread(target=reconnecting, args=[publish], daemon=True).start()
reconnecting({"polled": poll, "exclusive": consume}[FLOW])
