"""The class "tasks": `celery -A tasks worker` consumes, and `python tasks.py` publishes to SOURCE_URL. See ./install."""

import itertools
import os
import sys
import time

from celery import Celery
from kombu import Exchange, Queue, binding

from lines import report

events = Exchange("events", type="topic")
app = Celery("tasks", broker=os.environ["SOURCE_URL" if __name__ == "__main__" else "AMQP_URL"])
app.conf.update(
    broker_transport_options={"confirm_publish": True},
    task_acks_late=True,
    task_default_queue="tasks.default",
    task_queues=[Queue("tasks.default", [binding(events, key) for key in ("tasks.#", "all.#")])],
)


@app.task(name="record", bind=True)
def record(self):
    report("consumed", self.request.id)


def publish():
    for number in itertools.count():
        for key in os.environ["KEYS"].split():
            message_id = f"{key}/tasks#{number}"
            # Celery reaches its own queue through the default exchange.
            route = {} if key == "tasks" else {"exchange": "events", "routing_key": f"{key}.created"}
            try:
                record.apply_async(task_id=message_id, **route)
                report("confirmed", message_id)
            except Exception as error:
                print(f"{message_id} is not confirmed: {error!r}", file=sys.stderr)
            time.sleep(0.05)


if __name__ == "__main__":
    publish()
