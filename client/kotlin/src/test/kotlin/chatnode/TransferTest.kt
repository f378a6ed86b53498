package chatnode

import okhttp3.RequestBody.Companion.toRequestBody
import okhttp3.ResponseBody
import okhttp3.ResponseBody.Companion.asResponseBody
import okio.Buffer
import okio.ForwardingSource
import okio.buffer
import org.junit.jupiter.api.io.TempDir
import java.io.File
import java.io.FileNotFoundException
import java.io.IOException
import kotlin.random.Random
import kotlin.test.Test
import kotlin.test.assertContentEquals
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith

class TransferTest : NodeTest() {
    private val content = Random(1).nextBytes(3_000_000)

    @Test
    fun `interrupted transfers resume`(@TempDir directory: File) = runTest {
        val chat = client()
        val conv = chat.group()
        val resumedAt = mutableListOf<String?>()
        network = { chain ->
            val request = chain.request()
            if (request.method == "PATCH") resumedAt += request.header("Upload-Offset")
            if (request.header("Upload-Offset") == "0") {
                chain.proceed(request.newBuilder().patch(content.toRequestBody(request.body?.contentType(), 0, 1_000_000)).build()).close()
                offline(chain)
            } else {
                healthy(chain)
            }
        }
        chat.send(conv, NewMessage(attachments = listOf(chat.upload(conv, "noise.bin", open = content::inputStream)))).await()
        val sent = chat.timeline(conv, this).until { !it.loading }.items.last() as Message

        network = { chain ->
            resumedAt += chain.request().header("Range")
            val response = healthy(chain)
            if (response.code == 206) response else response.newBuilder().body(breakAfter(response.body, 2_000_000)).build()
        }
        val target = File(directory, "copy")
        chat.download(conv, sent.attachments.single(), target)
        assertContentEquals(content, target.readBytes())
        assertEquals(listOf("0", "1000000", null, "bytes=1999999-"), resumedAt)
    }

    @Test
    fun `an empty file can be transferred`(@TempDir directory: File) = runTest {
        val chat = client()
        val conv = chat.group()
        val target = File(directory, "copy").apply { writeText("earlier") }
        chat.download(conv, chat.upload(conv, "empty.txt") { ByteArray(0).inputStream() }, target)
        assertEquals("", target.readText())
    }

    @Test
    fun `a source that fails or changes is reported and not retried`() = runTest {
        val chat = client()
        val conv = chat.group()
        suspend fun upload(second: () -> ByteArray) {
            var opened = 0
            chat.upload(conv, "noise.bin") { (if (opened++ == 0) content else second()).inputStream() }
        }
        assertFailsWith<FileNotFoundException> { upload { throw FileNotFoundException() } }
        assertFailsWith<IOException> { upload { content.copyOf(10) } }
        assertFailsWith<RejectedException> { upload { content.reversedArray() } }
    }

    @Test
    fun `a failed download leaves the target alone`(@TempDir directory: File) = runTest {
        val chat = client()
        val target = File(directory, "copy").apply { writeText("earlier") }
        assertFailsWith<RejectedException> { chat.download(chat.group(), Attachment(name = "gone", file = randomId()), target) }
        assertEquals(listOf("earlier"), directory.listFiles().orEmpty().map { it.readText() })
    }

    private fun breakAfter(body: ResponseBody, bytes: Long): ResponseBody {
        val start = Buffer().write(body.use { it.source().readByteArray(bytes) })
        val source = object : ForwardingSource(start) {
            override fun read(sink: Buffer, byteCount: Long) = if (start.exhausted()) throw IOException("reset") else super.read(sink, byteCount)
        }
        return source.buffer().asResponseBody()
    }
}
