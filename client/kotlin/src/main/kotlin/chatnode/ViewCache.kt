package chatnode

import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock
import kotlinx.coroutines.withContext
import okio.ByteString.Companion.encodeUtf8

private const val TIMELINES_MAX = 50
private const val INDEX_KEY = "index"
private const val LIST_KEY = "list"

/** Stores the conversation list and the most recently opened timelines and threads. If the store fails, views work without it. */
internal class ViewCache(private val folder: Folder) {
    private val lock = Mutex()

    suspend fun load(view: ViewAddress): LiveEvent? = tolerantly { folder.read(keyOf(view)) }?.let { decodeOrNull(LiveEvent.serializer(), it) }

    /** A copy without a cursor is deleted instead, because the user has lost access. [opened] makes the view the most recent one. */
    suspend fun save(view: ViewAddress, copy: LiveEvent, opened: Boolean) {
        val key = keyOf(view)
        tolerantly {
            if (copy.cursor.isEmpty()) return@tolerantly folder.delete(key)
            if (key != LIST_KEY) makeRoom(key, opened)
            folder.write(key, ChatJson.encodeToString(LiveEvent.serializer(), copy))
        }
    }

    suspend fun delete(view: ViewAddress) {
        tolerantly { folder.delete(keyOf(view)) }
    }

    /** Deletes the timeline and the threads of a conversation. */
    suspend fun deleteConversation(conv: String) {
        tolerantly { folder.keys().filter { it.startsWith(prefixOf(conv)) }.forEach { folder.delete(it) } }
    }

    suspend fun clear() = folder.clear()

    private suspend fun makeRoom(key: String, opened: Boolean) {
        val index = folder.read(INDEX_KEY)?.lines().orEmpty()
        if (key in index && !opened) return
        val recent = (index - key + key).takeLast(TIMELINES_MAX)
        folder.write(INDEX_KEY, recent.joinToString("\n"))
        (folder.keys() - recent.toSet() - INDEX_KEY - LIST_KEY).forEach { folder.delete(it) }
    }

    private fun keyOf(view: ViewAddress) = if (view.conv == null) LIST_KEY else prefixOf(view.conv) + (view.thread ?: 0)

    private fun prefixOf(conv: String) = conv.encodeUtf8().sha256().hex() + "-"

    private suspend fun <T> tolerantly(block: suspend () -> T): T? = try {
        withContext(NonCancellable) { lock.withLock { block() } }
    } catch (_: StoreException) {
        null
    }
}
