"""Uploads and downloads attachments without holding them in memory."""

import base64
import hashlib
import io
import mimetypes
import os
import secrets
from collections.abc import AsyncIterator
from pathlib import Path
from typing import BinaryIO

from msgspec import Struct

from ._credentials import Credentials
from ._errors import ChatError
from ._http import Response
from ._transport import Call, json_of
from .models import Attachment

_CHUNK_BYTES = 256 << 10


class _Uploaded(Struct):
    file: str
    size: int
    sha256: str


async def upload(credentials: Credentials, conv: str, source: str | os.PathLike[str] | bytes, name: str | None) -> Attachment:
    name = name or ("" if isinstance(source, bytes) else Path(source).name)
    if not name:
        raise ChatError("invalid", "pass a file name together with the bytes")
    with _open(source) as file:
        size = file.seek(0, os.SEEK_END)

        async def content() -> AsyncIterator[bytes]:
            file.seek(0)
            while remaining := size - file.tell():
                chunk = file.read(min(remaining, _CHUNK_BYTES))
                if not chunk:
                    raise ChatError("invalid", f"{name} was truncated during its upload; upload it again")
                yield chunk

        call = Call("POST", t"/v1/files/{conv}", content=content, headers={"Content-Length": str(size), "Content-Type": "application/octet-stream"})
        uploaded = await credentials.send(call, json_of(_Uploaded))
    return Attachment(file=uploaded.file, name=name, size=uploaded.size, sha256=uploaded.sha256, type=mimetypes.guess_file_type(name)[0])


def _open(source: str | os.PathLike[str] | bytes) -> BinaryIO:
    return io.BytesIO(source) if isinstance(source, bytes) else open(source, "rb")


async def download(credentials: Credentials, conv: str, attachment: Attachment, path: Path) -> None:
    if not attachment.file:
        raise ChatError("invalid", f"{attachment.name} is stored outside chatnode; use the attachment's url or reference")
    partial = path.with_name(f".chatnode-{secrets.token_hex(8)}.part")

    async def read(response: Response) -> None:
        digest = hashlib.sha256()
        with partial.open("wb") as file:
            async for chunk in response.content.iter_any():
                digest.update(chunk)
                file.write(chunk)
        if base64.b64encode(digest.digest()).decode() not in response.headers.get("Repr-Digest", ""):
            raise ValueError("the file does not match the header Repr-Digest")

    try:
        await credentials.send(Call("GET", t"/v1/files/{conv}/{attachment.file}"), read)
        partial.replace(path)
    finally:
        partial.unlink(missing_ok=True)
