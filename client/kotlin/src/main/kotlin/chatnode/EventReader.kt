package chatnode

import okio.BufferedSource
import okio.ByteString.Companion.encodeUtf8
import java.io.IOException

/** Far above the largest event of a node. */
private const val EVENT_BYTES_MAX = 64L shl 20

private val lineEnds = "\r\n".encodeUtf8()

/** Reads server-sent events. It decodes only whole lines, so a character may span chunks. */
internal class EventReader(private val source: BufferedSource, private val eventBytesMax: Long = EVENT_BYTES_MAX) {
    private var afterCarriageReturn = false

    /** Returns the data of the next event, or null at the end of the stream. An incomplete event is ignored. */
    fun next(): String? {
        val data = StringBuilder()
        while (true) {
            val line = readLine(eventBytesMax - data.length) ?: return null
            if (line.isEmpty() && data.isNotEmpty()) return data.substring(0, data.length - 1)
            if (line.startsWith("data:")) data.append(line.removePrefix("data:").removePrefix(" ")).append('\n')
        }
    }

    private fun readLine(bytesMax: Long): String? {
        if (afterCarriageReturn && source.rangeEquals(0, lineEnds, 1, 1)) source.skip(1)
        var scanned = 0L
        while (source.request(scanned + 1)) {
            val end = source.buffer.indexOfElement(lineEnds, scanned)
            scanned = if (end < 0) source.buffer.size else end
            if (scanned > bytesMax) throw IOException("an event is larger than $eventBytesMax bytes")
            if (end >= 0) {
                val line = source.readUtf8(end)
                afterCarriageReturn = source.readByte() == lineEnds[0]
                return line
            }
        }
        return null
    }
}
