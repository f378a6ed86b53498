package chatnode

import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.serialization.Serializable
import okhttp3.MediaType.Companion.toMediaType
import okhttp3.RequestBody
import okhttp3.Response
import okio.Buffer
import okio.BufferedSink
import okio.ByteString
import okio.HashingSource
import okio.buffer
import okio.source
import java.io.File
import java.io.IOException
import java.io.InputStream
import java.io.RandomAccessFile
import java.io.UncheckedIOException
import java.nio.file.Files
import java.nio.file.StandardCopyOption

private const val CHUNK_BYTES = 64 * 1024L

@Serializable
private class UploadProgress(
    val file: String,
    val offset: Long,
    val sha256: String? = null,
    val type: String? = null,
    val width: Long? = null,
    val height: Long? = null,
)

private class Fingerprint(val size: Long, val sha256: ByteString)

/** Uploads a file, and resumes after an interruption. It reads the source once beforehand, because a content URI need not know its size. */
internal suspend fun Session.uploadFile(conv: String, name: String, type: String?, open: () -> InputStream): Attachment {
    val content = fingerprint(open)
    // Without a body, this request starts the upload or returns its progress. A file that is too large is therefore rejected at once.
    val start = Request("POST", listOf("files", conv), headers = mapOf("Upload-Length" to "${content.size}"))
    val done = transfer { backoff ->
        val progress = attempt(start) { it.decode(UploadProgress.serializer()) }
        if (progress.sha256 != null) return@transfer progress

        // With the digest, the server rejects a file that has changed between the reads.
        val headers = mapOf("Upload-Offset" to "${progress.offset}", "Repr-Digest" to "sha-256=:${content.sha256.base64()}:")
        val body = RestOfFile(open, progress.offset, content.size, backoff::advanceTo)
        try {
            attempt(Request("PATCH", listOf("files", conv, progress.file), body, headers = headers)) { it.decode(UploadProgress.serializer()) }
        } catch (e: RejectedException) {
            throw if (e.status == 409) UnreachableException("an earlier attempt has moved the upload's offset", e) else e
        }
    }
    return Attachment(name = name, file = done.file, type = done.type ?: type, width = done.width, height = done.height)
}

/** Downloads into a temporary file, resumes after an interruption, and replaces [target] only with a whole file. */
internal suspend fun Session.downloadFile(conv: String, attachment: Attachment, target: File) {
    val file = requireNotNull(attachment.file) { "the attachment ${attachment.name} is stored elsewhere; fetch its url or reference yourself" }
    val partial = File.createTempFile("chatnode", ".part", target.absoluteFile.parentFile)
    try {
        transfer { backoff ->
            // Asking for the last byte again keeps the range valid if the file is already whole.
            val offset = maxOf(partial.length() - 1, 0)
            val range = if (offset > 0) mapOf("Range" to "bytes=$offset-") else emptyMap()
            attempt(Request("GET", listOf("files", conv, file), headers = range)) { response ->
                receive(response, partial, if (response.code == 206) offset else 0, backoff::advanceTo)
            }
            if (attachment.sha256 != null && attachment.sha256 != fingerprint(partial::inputStream).sha256.hex()) {
                partial.writeBytes(ByteArray(0))
                throw UnreachableException("the download of ${attachment.name} does not match its hash")
            }
        }
        Files.move(partial.toPath(), target.toPath(), StandardCopyOption.ATOMIC_MOVE)
    } finally {
        partial.delete()
    }
}

private fun receive(response: Response, partial: File, offset: Long, advanced: (Long) -> Unit) {
    val source = response.body.byteStream()
    val chunk = ByteArray(CHUNK_BYTES.toInt())
    locally { RandomAccessFile(partial, "rw") }.use { output ->
        locally { output.setLength(offset) }
        locally { output.seek(offset) }
        while (true) {
            val count = source.read(chunk)
            if (count < 0) break
            locally { output.write(chunk, 0, count) }
            advanced(output.filePointer)
        }
        locally { output.fd.sync() }
    }
}

private class RestOfFile(private val open: () -> InputStream, private val offset: Long, private val size: Long, private val advanced: (Long) -> Unit) :
    RequestBody() {
    override fun contentType() = "application/offset+octet-stream".toMediaType()

    override fun contentLength() = size - offset

    // This keeps a logging interceptor from reading the whole file into memory.
    override fun isOneShot() = true

    override fun writeTo(sink: BufferedSink) = locally(open).source().buffer().use { source ->
        locally { source.skip(offset) }
        for (position in offset until size step CHUNK_BYTES) {
            val count = minOf(CHUNK_BYTES, size - position)
            locally { if (!source.request(count)) throw IOException("the file has become shorter; open must return the whole file each time") }
            sink.write(source.buffer, count)
            advanced(position + count)
        }
    }
}

private suspend fun fingerprint(open: () -> InputStream): Fingerprint = HashingSource.sha256(open().source()).use { source ->
    val chunk = Buffer()
    var size = 0L
    while (source.read(chunk, CHUNK_BYTES) >= 0) {
        currentCoroutineContext().ensureActive()
        size += chunk.size
        chunk.clear()
    }
    Fingerprint(size, source.hash)
}

/** Hides the failure of a local file from the transport, which would retry it as a network failure. [transfer] throws it in its original form. */
private fun <T> locally(block: () -> T): T = try {
    block()
} catch (e: IOException) {
    throw UncheckedIOException(e)
}

private suspend fun <T> Session.transfer(attempt: suspend (Backoff) -> T): T = try {
    transport.retrying(attempt = attempt)
} catch (e: UncheckedIOException) {
    throw e.cause ?: e
}
