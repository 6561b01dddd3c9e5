"""aio-pika's RPC pattern: `python procedures.py server` has an auto-delete queue with a fixed name, and no other queue exists.

`python procedures.py caller` opens a new connection for every five calls.
"""

import asyncio
import itertools
import os
import sys

from aio_pika import connect_robust
from aio_pika.patterns import JsonRPC

from lines import numbers, report


async def echo(*, text):
    return text


async def serve():
    connection = await connect_robust(os.environ["AMQP_URL"])
    rpc = await JsonRPC.create(await connection.channel())
    await rpc.register("echo", echo, auto_delete=True)
    await asyncio.Future()


async def call():
    while True:
        async with await connect_robust(os.environ["AMQP_URL"]) as connection:
            rpc = await JsonRPC.create(await connection.channel())
            for number in itertools.islice(numbers(), 5):
                report("sent", f"procedures#{number}")
                try:
                    report("received", await asyncio.wait_for(rpc.proxy.echo(text=f"procedures#{number}"), 5))
                except Exception as error:
                    print(repr(error), file=sys.stderr)
                await asyncio.sleep(0.3)


asyncio.run({"server": serve, "caller": call}[sys.argv[1]]())
