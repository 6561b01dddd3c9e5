"""The lines that the Python applications print for the test. See ./install."""

import os
import time


def report(what, message_id):
    # A Celery worker redirects sys.stdout to its log.
    os.write(1, f"{what} {message_id} {time.time_ns() // 1_000_000}\n".encode())


def numbers():
    """Yields the time in milliseconds, so that a process that restarts repeats no number."""
    while True:
        yield time.time_ns() // 1_000_000
