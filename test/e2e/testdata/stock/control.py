"""`celery -A control worker -E` runs tasks. `python control.py` sends them, revokes some, pings the worker and follows its events."""

import itertools
import os
import sys
import threading
import time

from celery import Celery, signals

from lines import report

BROKER = os.environ["AMQP_URL"]
app = Celery("control", broker=BROKER)
app.conf.update(
    broker_transport_options={"confirm_publish": True},
    task_acks_late=True,
    task_default_queue="celery.default",
    worker_prefetch_multiplier=100,  # a task with a countdown stays unacknowledged
)


@app.task(name="run", bind=True)
def run(self):
    flow, number = self.request.id.split("#")
    if flow == "tasks":
        report("received", self.request.id)
        report("sent", f"events#{number}")


@signals.task_revoked.connect
def revoked(request, **_):
    report("received", request.id)


def send(number):
    run.apply_async(task_id=f"tasks#{number}")
    report("sent", f"tasks#{number}")


def revoke(number):
    # The worker remembers the id, and discards the task when its countdown ends.
    app.control.revoke(f"revokes#{number}")
    run.apply_async(task_id=f"revokes#{number}", countdown=5)
    report("sent", f"revokes#{number}")


def ping(number):
    # Like `celery inspect ping`, each ping has a new application and connection, and so a new reply queue.
    with Celery(broker=BROKER, set_as_current=False) as caller, caller.connection_for_write() as connection:
        report("sent", f"pings#{number}")
        if caller.control.inspect(connection=connection, limit=1, timeout=10).ping():
            report("received", f"pings#{number}")


def succeeded(event):
    flow, number = event["uuid"].split("#")
    if flow == "tasks":
        report("received", f"events#{number}")


def follow(_):
    with app.connection_for_read() as connection:
        app.events.Receiver(connection, handlers={"task-succeeded": succeeded}).capture(wakeup=False)


def repeat(action, pause):
    for number in itertools.count():
        try:
            action(number)
        except Exception as error:
            print(f"{action.__name__} {number}: {error!r}", file=sys.stderr)
        time.sleep(pause)


if __name__ == "__main__":
    for loop in (send, 0.2), (revoke, 0.5), (ping, 0.5):
        threading.Thread(target=repeat, args=loop, daemon=True).start()
    repeat(follow, 1)
