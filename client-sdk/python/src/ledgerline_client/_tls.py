"""Loads the TLS files, and reloads them when they change."""

import logging
import math
import os
import ssl
import time
from pathlib import Path

FilePath = str | os.PathLike[str]

_RETRY_SECONDS = 10.0  # Unchanged files can become readable, for example once file descriptors are available.
_logger = logging.getLogger("ledgerline_client")


class Tls:
    def __init__(self, *, ca: FilePath | None, cert: FilePath | None, key: FilePath | None, is_used: bool) -> None:
        self._files = [Path(file).absolute() if file else None for file in (ca, cert, key)]
        self._is_used = is_used
        # One tuple, so that concurrent reloads cannot pair new versions with an old context.
        self._state = self._versions(), self._load(), math.inf

    @property
    def context(self) -> ssl.SSLContext:
        return self._state[1]

    def refresh(self) -> None:
        """Keeps the context while the files are unusable, as they are halfway through a renewal."""
        known, context, retry_at = self._state
        versions = self._versions()
        if versions == known and time.monotonic() < retry_at:
            return
        try:
            # Without a password, OpenSSL would prompt for that of an encrypted key in the middle of a call.
            self._state = versions, self._load(password=""), math.inf
        except ValueError as error:
            self._state = versions, context, time.monotonic() + _RETRY_SECONDS
            if versions != known:
                _logger.warning("keeping the previous certificates: %s", error)

    def _versions(self) -> object:
        try:
            return [(stat.st_ino, stat.st_mtime_ns, stat.st_size) for stat in map(os.stat, filter(None, self._files))]
        except OSError:
            return None

    def _load(self, password: str | None = None) -> ssl.SSLContext:
        ca, cert, key = self._files
        try:
            # Loading the system's CAs is slow. A context without them trusts no server.
            tls = ssl.create_default_context(cafile=ca) if self._is_used else ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            if cert:
                tls.load_cert_chain(cert, key, password)
        except OSError as cause:
            files = ", ".join(str(file) for file in self._files if file)
            raise ValueError(f"cannot load the TLS settings ({cause}): check the PEM files {files}") from cause
        return tls


def is_untrusted(error: BaseException) -> bool:
    """Whether the server's certificate failed verification. httpx chains httpcore's error, which wraps the original."""
    cause = error.__cause__
    return cause is not None and any(isinstance(argument, ssl.SSLCertVerificationError) for argument in cause.args)
