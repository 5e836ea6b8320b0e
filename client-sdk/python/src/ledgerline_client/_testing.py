"""Runs `ledgerline dev --memory` for unit tests, and controls it through its standard input."""

import json
import logging
import os
import shutil
import subprocess
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from datetime import datetime, timedelta
from functools import cache
from typing import Any

from ._values import decode_time

_REPLY_SECONDS_MAX = 60
_EXIT_SECONDS_MAX = 10
_RETIRED = {"strict_level": (0, 1, 2)}
"""The arguments that are accepted and ignored, each with the values that asked for an unsafe behaviour."""


def _ignore_retired(arguments: Mapping[str, object]) -> None:
    for name, value in arguments.items():
        if name not in _RETIRED:
            raise TypeError(f"TestLedger() got an unexpected keyword argument {name!r}")
        if value in _RETIRED[name]:
            _report_no_effect(name)


@cache
def _report_no_effect(name: str) -> None:
    logging.getLogger("ledgerline_client").warning("%s has no effect: the safe behaviour always applies", name)


class TestLedger:
    """An empty in-memory ledger with a gateway at `url`. It stops on `close`, or when this process exits.

    Args:
        partitions: The number of partitions.
        command: Such as `["npx", "ledgerline"]`. Default: `$LEDGERLINE_BIN`, or else `ledgerline` on the `PATH`.
    """

    __test__ = False  # Otherwise pytest collects the class.

    def __init__(self, *, partitions: int = 1, command: Sequence[str] | None = None, **retired: object) -> None:
        _ignore_retired(retired)
        command = command or os.environ.get("LEDGERLINE_BIN") or "ledgerline"
        name, *arguments = [command] if isinstance(command, str) else command
        program = shutil.which(name)
        if program is None:
            raise FileNotFoundError(f"cannot run {name}: install the npm package `ledgerline`, or set LEDGERLINE_BIN")
        arguments += ["dev", "--memory", "-o", "json", "--partitions", str(partitions)]
        self._lock = threading.Lock()
        self._process = subprocess.Popen(
            [program, *arguments], stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0
        )
        assert self._process.stdin and self._process.stdout
        self._input, self._output = self._process.stdin, self._process.stdout
        try:
            self.url: str = self._reply("http")
        except BaseException:
            self.close()
            raise

    def scoped_url(self, name: str) -> str:
        """Returns a URL at which every request comes from the scoped caller `name`. Set its grant through `url`."""
        return str(self._control(f"scoped {name}", "http"))

    def drop_next_response(self) -> None:
        """Executes the next write, but drops its response. The client's retry gets a receipt with `duplicate`."""
        self._control("drop-next-response", "now")

    def advance(self, duration: timedelta) -> datetime:
        """Advances the ledger's clock, expires the holds that are due, and returns the new time."""
        return decode_time(self._control(f"advance {duration // timedelta(milliseconds=1)}", "now"))

    def close(self) -> None:
        """Stops the ledger, and discards its data."""
        self._input.close()
        self._process.terminate()  # A forked process can keep the pipe open.
        try:
            self._process.wait(_EXIT_SECONDS_MAX)
        except subprocess.TimeoutExpired:
            self._process.kill()
            self._process.wait()
        self._output.close()

    def __enter__(self) -> "TestLedger":
        return self

    def __exit__(self, *_exception: object) -> None:
        self.close()

    def _control(self, line: str, member: str) -> Any:
        with self._lock:
            self._input.write(f"{line}\n".encode())
            return self._reply(member)

    def _reply(self, member: str) -> Any:
        watchdog = threading.Timer(_REPLY_SECONDS_MAX, self._process.kill)
        watchdog.start()
        try:
            line = self._output.readline().decode(errors="replace").strip()
        finally:
            watchdog.cancel()
        with suppress(KeyError, TypeError, ValueError):
            return json.loads(line)[member]
        raise RuntimeError(f"`ledgerline dev --memory` failed: {line or 'see its standard error'}")
