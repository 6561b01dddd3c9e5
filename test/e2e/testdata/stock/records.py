"""rstream, a client of the stream protocol: `python records.py` appends to a stream, and reads it."""

import asyncio
import os
from urllib.parse import urlsplit

from rstream import Consumer, Producer

from lines import numbers, report

broker = urlsplit(os.environ["AMQP_URL"])
login = {"host": broker.hostname, "vhost": broker.path[1:], "username": broker.username, "password": broker.password,
         "load_balancer_mode": True}


async def main():
    async with Producer(**login) as producer, Consumer(**login) as consumer:
        await producer.create_stream("records", exists_ok=True)
        await consumer.subscribe("records", lambda body, _context: report("received", body.decode()))
        for number in numbers():
            await producer.send_wait("records", f"records#{number}".encode())
            report("sent", f"records#{number}")
            await asyncio.sleep(0.3)


asyncio.run(main())
