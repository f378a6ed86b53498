package chatnode

import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.flow.MutableStateFlow
import kotlinx.coroutines.launch
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.Semaphore
import kotlinx.coroutines.sync.withLock
import kotlinx.coroutines.sync.withPermit
import kotlinx.coroutines.withContext
import kotlinx.serialization.Serializable
import kotlinx.serialization.Transient
import java.util.concurrent.CopyOnWriteArrayList
import kotlin.time.Duration.Companion.days

private const val MESSAGES_MAX = 10_000
private const val PARALLEL_REQUESTS_MAX = 8

/** The server recognizes a repeated message for seven days. After that, a retry could send it twice. */
private val ageMax = 6.days

/** A message that the user has sent, and that has not come back from the server yet. */
@Serializable
public data class UnsentMessage(
    /** The [Message.id] that it will have. */
    val id: String,
    val conv: String,
    val message: NewMessage,
    /** When it entered the outbox, in Unix milliseconds. */
    val time: Long,
    /** Why it was rejected. It then stays until [ChatClient.retry] or [ChatClient.discard]. */
    val error: Problem? = null,
    /** The server's acknowledgement, while a view still waits for the message itself. */
    val ack: Ack? = null,
)

/** A message that is stored in the outbox. */
public class Delivery internal constructor(
    /** The ID of its [UnsentMessage] and its [Message]. */
    public val id: String,
    private val session: Session,
    private val result: CompletableDeferred<Ack>,
) {
    /** Waits until the server has the message, or throws its [RejectedException]. Canceling the wait does not withdraw the message. */
    public suspend fun await(): Ack = if (result.isCompleted) result.await() else session.perform { result.await() }
}

/** Learns of each change in [conv] at once, so that a view misses no acknowledgement. It must not block. */
internal class OutboxObserver(val conv: String?, val changed: (messages: List<UnsentMessage>, acknowledged: UnsentMessage?) -> Unit)

/** Sends each conversation's messages one at a time. Every message has its own key in the store, so a damaged one affects no other. */
internal class Outbox(private val session: Session, private val folder: Folder) {
    @Serializable
    private class Entry(val key: String, val order: Long, val unsent: UnsentMessage) {
        @Transient val result = CompletableDeferred<Ack>()
    }

    /** Guards [entries] and [sending]. The store changes before the entries do. */
    private val lock = Mutex()
    private val entries = mutableListOf<Entry>()

    /** The conversations that have a coroutine running [drain]. */
    private val sending = mutableSetOf<String>()
    private val requests = Semaphore(PARALLEL_REQUESTS_MAX)
    private val observers = CopyOnWriteArrayList<OutboxObserver>()

    val messages = MutableStateFlow<List<UnsentMessage>>(emptyList())

    suspend fun restore() = lock.withLock {
        val stored = folder.keys().mapNotNull { key -> folder.read(key)?.let { decodeOrNull(Entry.serializer(), it) ?: unreadable(key) } }
        entries += stored.sortedBy { it.order }
        messages.value = entries.map { it.unsent }
        entries.filter { it.unsent.error == null }.forEach { startSending(it.unsent.conv) }
    }

    suspend fun add(conv: String, message: NewMessage): Delivery = change {
        if (entries.size >= MESSAGES_MAX) {
            throw RejectedException(localProblem(413, "too_large", "the outbox has its maximum of $MESSAGES_MAX messages; wait, or discard rejected ones"))
        }
        enqueue(randomId(), conv, message)
    }

    suspend fun retry(id: String): Delivery? = change {
        rejected(id)?.takeIf { it.unsent.conv.isNotEmpty() }?.let { enqueue(it.key, it.unsent.conv, it.unsent.message) }
    }

    suspend fun discard(id: String) = change {
        val entry = rejected(id) ?: return@change
        folder.delete(entry.key)
        entries -= entry
        publish(entry.unsent.conv)
    }

    suspend fun observe(observer: OutboxObserver) = lock.withLock {
        observers += observer
        observer.changed(messages.value, null)
    }

    fun stopObserving(observer: OutboxObserver) {
        observers -= observer
    }

    private suspend fun <T> change(block: suspend () -> T): T = withContext(NonCancellable) { lock.withLock { block() } }

    private fun rejected(id: String) = entries.find { it.unsent.id == id && it.unsent.error != null }

    /** Keeps a damaged entry in the store, and shows the loss to the application. */
    private fun unreadable(key: String): Entry {
        val problem = localProblem(500, "corrupt", "this message cannot be read from the store; discard it")
        return Entry(key, 0, UnsentMessage(id = key, conv = "", message = NewMessage(), time = 0, error = problem))
    }

    /** Puts a message at the end with a new ID. It replaces any entry with the same key in one write. */
    private suspend fun enqueue(key: String, conv: String, message: NewMessage): Delivery {
        val entry = Entry(key, (entries.lastOrNull()?.order ?: 0) + 1, UnsentMessage(randomId(), conv, message, System.currentTimeMillis()))
        save(entry)
        entries.removeAll { it.key == key }
        entries += entry
        publish(conv)
        startSending(conv)
        return Delivery(entry.unsent.id, session, entry.result)
    }

    private suspend fun save(entry: Entry) = folder.write(entry.key, ChatJson.encodeToString(Entry.serializer(), entry))

    private fun publish(conv: String, acknowledged: UnsentMessage? = null) {
        messages.value = entries.map { it.unsent }
        observers.filter { it.conv == conv }.forEach { it.changed(messages.value, acknowledged) }
    }

    private fun startSending(conv: String) {
        if (sending.add(conv)) session.scope.launch { drain(conv) }
    }

    private suspend fun drain(conv: String) {
        while (true) {
            val entry = lock.withLock {
                entries.find { it.unsent.conv == conv && it.unsent.error == null }.also { if (it == null) sending -= conv }
            } ?: return
            try {
                val ack = persistently { requests.withPermit { attempt(entry.unsent) } }
                persistently { acknowledge(entry, ack) }
            } catch (e: RejectedException) {
                persistently { reject(entry, e) }
            }
        }
    }

    private suspend fun <T> persistently(step: suspend () -> T): T = session.transport.retrying(persistent = true) { step() }

    private suspend fun attempt(unsent: UnsentMessage): Ack {
        if (System.currentTimeMillis() - unsent.time > ageMax.inWholeMilliseconds) {
            throw RejectedException(localProblem(410, "expired", "the message could not be sent for $ageMax; retry or discard it"))
        }
        val message = unsent.message.copy(keepUnread = true) // for a node of release 0.9.0
        val body = ChatJson.encodeToJsonElement(NewMessage.serializer(), message).toBody()
        return session.attempt(Request("POST", listOf("conversations", unsent.conv, "messages"), body, id = unsent.id)) { it.decode(Ack.serializer()) }
    }

    private suspend fun acknowledge(entry: Entry, ack: Ack) = change {
        folder.delete(entry.key)
        entries -= entry
        publish(entry.unsent.conv, entry.unsent.copy(ack = ack))
        entry.result.complete(ack)
    }

    private suspend fun reject(entry: Entry, rejection: RejectedException) = change {
        val failed = Entry(entry.key, entry.order, entry.unsent.copy(error = rejection.problem))
        save(failed)
        entries[entries.indexOf(entry)] = failed
        publish(entry.unsent.conv)
        entry.result.completeExceptionally(rejection)
    }
}
