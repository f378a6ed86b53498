import asyncio
import json
from pathlib import Path

import pytest
from conftest import URL

from chatnode import ChatError
from chatnode._transport import Call, Transport, _base_url

VECTORS = json.loads((Path(__file__).parents[2] / "testdata/addresses.json").read_text())


@pytest.mark.parametrize("vector", VECTORS)
def test_no_scheme_means_https_except_on_loopback(vector: dict[str, str]) -> None:
    assert _base_url(vector["address"]) == vector["base"]


def test_a_server_without_tls_is_explained() -> None:
    async def ask() -> None:
        transport = Transport(URL.replace("http", "https", 1))
        try:
            await transport.send(Call("GET", "/v1/me", patience=0), lambda response: response.read())
        finally:
            await transport.close()

    with pytest.raises(ChatError, match=f"write {URL}"):
        asyncio.run(ask())
