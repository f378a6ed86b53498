package chatnode

import okio.Buffer
import okio.ForwardingSource
import okio.buffer
import java.io.IOException
import kotlin.random.Random
import kotlin.test.Test
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith

class EventReaderTest {
    @Test
    fun `returns the complete events of a stream that is split and cut anywhere`() = repeat(500) { seed ->
        val random = Random(seed)
        val pieces = listOf("a", " ", ":", "data:", "чай", "👩🏽‍🚀", "\u0085", "\u2028", "\n")
        val lineEnd = listOf("\n", "\r", "\r\n").random(random)
        val stream = Buffer()
        val endsAt = List(5) {
            val data = List(random.nextInt(8)) { pieces.random(random) }.joinToString("")
            val lines = listOf(": keepalive", "", "id: 7") + data.split("\n").map { "data: $it" } + ""
            stream.writeUtf8(lines.joinToString("") { it + lineEnd })
            data to stream.size - (lineEnd.length - 1)
        }
        val cut = random.nextLong(stream.size + 1)
        val chunks = object : ForwardingSource(Buffer().also { it.write(stream, cut) }) {
            override fun read(sink: Buffer, byteCount: Long) = super.read(sink, random.nextLong(1, 6))
        }

        val events = generateSequence(EventReader(chunks.buffer())::next).toList()
        assertEquals(endsAt.filter { it.second <= cut }.map { it.first }, events, "seed $seed")
    }

    @Test
    fun `rejects an endless line or event`() {
        for (text in listOf("x".repeat(200), "data: 0123456789\n".repeat(20))) {
            assertFailsWith<IOException> { EventReader(Buffer().writeUtf8(text), eventBytesMax = 100).next() }
        }
    }
}
