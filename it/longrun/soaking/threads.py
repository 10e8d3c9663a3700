"""Threads that do not keep the program from ending."""
import concurrent.futures
import threading
import time


def background(function, *arguments):
    """Calls a function in a new thread, and returns the future of its result."""
    future = concurrent.futures.Future()

    def work():
        try:
            future.set_result(function(*arguments))
        except Exception as e:
            future.set_exception(e)

    threading.Thread(target=work, daemon=True).start()
    return future


def each(function, items):
    """Calls a function for all items at once. Returns the results, or raises the first error, when all have ended."""
    futures = [background(function, item) for item in items]
    concurrent.futures.wait(futures)
    return [future.result() for future in futures]


class Repeater:
    """Calls a function again and again, with a pause in seconds, until it fails or is stopped."""

    def __init__(self, function, pause):
        self.stopping = False
        self.future = background(self.work, function, pause)

    def work(self, function, pause):
        while not self.stopping:
            function()
            time.sleep(pause)

    def stop(self):
        """Waits for the last call, and raises its error. The function must have a deadline of its own."""
        self.stopping = True
        self.future.result()
