"""Validates the settings of a client, and holds the state that its calls share."""

import math
import re
from collections.abc import Callable, Sequence
from pathlib import Path

import httpx

from ._gateway_choice import GatewayChoice
from ._tls import FilePath, Tls

_ATTEMPT_SECONDS = 15.0  # Longer than the gateway's own default timeout.


class Config:
    silence_seconds = 45.0  # Three heartbeats of an event stream.

    def __init__(
        self,
        urls: str | Sequence[str],
        *,
        token: str | Callable[[], object] | None,
        token_file: FilePath | None,
        ca_file: FilePath | None,
        cert_file: FilePath | None,
        key_file: FilePath | None,
        deadline: float,
        attempt_timeout: float | None,
        owns_http: bool,
    ) -> None:
        self.urls = [_gateway_url(url) for url in (urls.split(",") if isinstance(urls, str) else urls)]
        if not self.urls:
            raise ValueError("urls is empty: pass the URL of at least one gateway")
        if not 0 < deadline < math.inf:
            raise ValueError(f"deadline is a positive number of seconds, not {deadline!r}")
        if attempt_timeout is not None and not 0 < attempt_timeout < math.inf:
            raise ValueError(f"attempt_timeout is a positive number of seconds, not {attempt_timeout!r}")
        if token is not None and token_file is not None:
            raise ValueError("pass either token or token_file")
        if key_file and not cert_file:
            raise ValueError("key_file needs cert_file")
        if not owns_http and (ca_file or cert_file):
            raise ValueError("with http_client, configure TLS on that client, and omit ca_file and cert_file")
        self.deadline = deadline
        self.attempt_seconds = attempt_timeout or _ATTEMPT_SECONDS
        self.report_seconds = attempt_timeout or deadline
        self.owns_http = owns_http
        self.is_closed = False
        self.gateways = GatewayChoice(len(self.urls))
        self.authorization: str | None = None
        self.load_token = token if callable(token) else None
        self.has_token_file = token_file is not None
        if token_file is not None:
            path = Path(token_file).absolute()
            self.load_token = lambda: path.read_text("utf-8-sig", errors="replace")
            self.set_token(self.load_token())
        elif token and not callable(token):
            self.set_token(token)

        uses_tls = owns_http and any(url.startswith("https:") for url in self.urls)
        self.tls = Tls(ca=ca_file, cert=cert_file, key=key_file, is_used=uses_tls)
        # A proxy from the environment cannot reach this host's loopback interface.
        self.is_remote = any(httpx.URL(url).host not in ("127.0.0.1", "::1", "localhost") for url in self.urls)

    def set_token(self, token: object) -> None:
        # The error that httpx raises for an invalid header would disclose the token.
        if not isinstance(token, str) or not re.fullmatch(r"[!-~]+", token.strip()):
            raise ValueError("the token is not one word of printable ASCII: check token, or save token_file as UTF-8")
        self.authorization = f"Bearer {token.strip()}"


def _gateway_url(text: str) -> str:
    message = "a gateway's URL has the form https://HOST:PORT or http://HOST:PORT, without credentials or a query"
    try:
        url = httpx.URL(text.strip())
    except httpx.InvalidURL as cause:
        raise ValueError(message) from cause
    if url.scheme not in ("http", "https") or not url.host or url.userinfo or "?" in text or "#" in text:
        raise ValueError(message)
    return str(url).rstrip("/")
