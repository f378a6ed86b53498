"""The event loop on which the synchronous classes run the asynchronous ones. Each process has one, and it never keeps the process alive."""

import asyncio
import os
import queue
import threading
from collections.abc import AsyncGenerator, Awaitable, Callable, Generator
from concurrent import futures
from contextlib import suppress
from typing import override

from ._errors import ChatError


class _DaemonExecutor(futures.ThreadPoolExecutor):
    """Runs token providers and DNS lookups. The standard executor would delay the exit until they have returned."""

    @override
    def submit[**P, T](self, fn: Callable[P, T], /, *args: P.args, **kwargs: P.kwargs) -> futures.Future[T]:
        future = futures.Future[T]()
        future.set_running_or_notify_cancel()

        def work() -> None:
            try:
                future.set_result(fn(*args, **kwargs))
            except BaseException as error:
                future.set_exception(error)

        threading.Thread(target=work, name="chatnode-worker", daemon=True).start()
        return future


class BackgroundLoop:
    def __init__(self) -> None:
        self._pid = os.getpid()
        self._loop = asyncio.new_event_loop()
        self._loop.set_default_executor(_DaemonExecutor())
        self._thread = threading.Thread(target=self._loop.run_forever, name="chatnode", daemon=True)
        self._thread.start()

    @property
    def is_inherited(self) -> bool:
        """True in a forked process, which does not have the loop's thread."""
        return self._pid != os.getpid()

    def run[T](self, work: Callable[[], Awaitable[T]]) -> T:
        """Waits for work on the loop. Ctrl-C cancels it."""
        if self.is_inherited:
            raise ChatError("invalid", "this client was created before the process forked; create it in the worker process")
        if threading.current_thread() is self._thread:
            raise ChatError("invalid", "a store or on_user cannot call the synchronous client, because it would wait for itself")

        # A bot comes here for each message, and run_coroutine_threadsafe would cost it two futures and three more turns of the loop.
        outcome = queue.SimpleQueue[asyncio.Task[T]]()
        task: asyncio.Task[T] | None = None

        async def awaited() -> T:
            return await work()

        def start() -> None:
            nonlocal task
            task = self._loop.create_task(awaited(), eager_start=True)
            if task.done():
                outcome.put(task)
            else:
                task.add_done_callback(outcome.put)

        self._loop.call_soon_threadsafe(start)
        try:
            while True:
                with suppress(queue.Empty):  # on Windows, Ctrl-C does not interrupt a wait without a timeout
                    done = outcome.get(timeout=0.25)
                    break
        except BaseException:
            self._loop.call_soon_threadsafe(lambda: task and task.cancel())
            raise
        if done.cancelled():
            raise futures.CancelledError
        return done.result()

    def call[T](self, function: Callable[[], T]) -> T:
        async def called() -> T:
            return function()

        return self.run(called)

    def iterate[T](self, items: AsyncGenerator[T]) -> Generator[T]:
        """Asks for each item only when the caller does. The loop finalizes an abandoned generator."""
        while (item := self.run(lambda: anext(items, None))) is not None:
            yield item


_loops: dict[int, BackgroundLoop] = {}
_loops_lock = threading.Lock()


def process_loop() -> BackgroundLoop:
    with _loops_lock:
        if os.getpid() not in _loops:
            _loops[os.getpid()] = BackgroundLoop()
        return _loops[os.getpid()]
