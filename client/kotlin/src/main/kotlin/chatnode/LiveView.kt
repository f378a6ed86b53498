package chatnode

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.channels.Channel
import kotlinx.coroutines.coroutineScope
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.MutableStateFlow
import kotlinx.coroutines.flow.StateFlow
import kotlinx.coroutines.flow.asStateFlow
import kotlinx.coroutines.flow.collectLatest
import kotlinx.coroutines.launch
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock
import okhttp3.Response
import java.io.IOException
import kotlin.time.Duration.Companion.milliseconds

private const val ITEMS_STORED = 100
private val storeInterval = 250.milliseconds

/** Timers stop while a phone sleeps, so a long wait checks the clock this often. */
private const val CLOCK_CHECK_MS = 10_000L

/** Names the conversation list, a timeline or a thread. */
internal class ViewAddress(val conv: String? = null, val thread: Long? = null) {
    init {
        conv?.let(::requirePathSegment)
    }

    private val path = if (conv == null) listOf("live") else listOf("conversations", conv, "live")
    private val query = if (thread == null) emptyMap() else mapOf("thread" to "$thread")

    fun stream(cursor: String) = Request("GET", path, query = if (cursor.isEmpty()) query else query + ("cursor" to cursor))

    fun older(floor: Long) = Request("GET", path + "older", query = query + ("floor" to "$floor"))
}

/** A copy of the conversation list, a timeline or a thread that stays current until it is closed or its scope is canceled. */
public class LiveView<out T : LiveItem> internal constructor(
    private val address: ViewAddress,
    private val select: (List<LiveItem>) -> List<T>,
    private val sessions: Sessions,
    private val transport: Transport,
    private val foreground: StateFlow<Boolean>,
    scope: CoroutineScope,
) : AutoCloseable {
    /** Guards [copy], [echoes] and [status]. Change them only in [update]. */
    private val lock = Any()
    private var copy = ViewCopy()
    private var echoes = LocalEchoes(address)

    /** The fields of the state that do not follow from the items. */
    private var status = ViewState<T>()

    private val published = MutableStateFlow(status)
    private val nextExpiry = MutableStateFlow<Long?>(null)
    private val unsaved = Channel<Unit>(Channel.CONFLATED)
    private val paging = Mutex()

    /** A view belongs to the session in which it was opened, and never shows a later user's data. */
    @Volatile private var session: Session? = null

    public val state: StateFlow<ViewState<T>> = published.asStateFlow()

    // This starts the view, so it must follow all other properties.
    private val job = scope.launch(blockingIo) { run() }

    /** Adds one page of older items, if there are any. */
    public suspend fun loadOlder(): Unit = paging.withLock {
        val owner = session ?: return
        do {
            val (floor, generation) = synchronized(lock) { copy.floor to copy.generation }
            if (floor == 0L || !job.isActive) return
            val page = owner.call(address.older(floor)) { it.decode(LiveEvent.serializer()) }
            val applied = update {
                val fits = copy.generation == generation && status.ended == null
                if (fits) copy.applyPage(page)
                fits
            }
        } while (!applied)
    }

    /** Closes the stream in the background. */
    override fun close(): Unit = job.cancel()

    private suspend fun run() {
        try {
            val owner = transport.retrying(persistent = true) { sessions.current() }
            session = owner
            owner.perform { follow(owner) }
        } catch (e: ChatException) {
            update {
                echoes = LocalEchoes(address)
                end(e)
            }
        }
    }

    /** Lasts as long as the session. After a rejection it only shows the outbox, so that the user can still see and discard what they wrote. */
    private suspend fun follow(owner: Session) {
        val observer = OutboxObserver(address.conv) { messages, acknowledged -> update { echoes.update(messages, acknowledged) } }
        try {
            owner.cache.load(address)?.let { update { apply(it) } }
            owner.outbox.observe(observer)
            coroutineScope {
                launch { hideExpired() }
                launch { keepStored(owner.cache) }
                foreground.collectLatest { if (it) transport.retrying(persistent = true) { backoff -> connect(owner, backoff) } }
            }
        } catch (e: RejectedException) {
            owner.cache.delete(address)
            update { end(e) }
            awaitCancellation()
        } finally {
            owner.outbox.stopObserving(observer)
        }
    }

    private fun end(reason: ChatException) {
        copy = ViewCopy()
        echoes.forget(echoes.acknowledged)
        status = ViewState(loading = false, ended = reason)
    }

    private suspend fun connect(owner: Session, backoff: Backoff) {
        try {
            val (cursor, acknowledged) = synchronized(lock) { copy.cursor to echoes.acknowledged }
            owner.attempt(address.stream(cursor)) { readStream(it, owner, acknowledged, backoff) }
        } catch (e: ChatException) {
            update { status = status.copy(connected = false, connectionError = e) }
            throw e
        } finally {
            update {
                copy.forgetTyping()
                status = status.copy(connected = false)
            }
        }
    }

    /** A reset includes the messages that were [acknowledged] before the request, unless a restore has lost them. Either way, their echoes end. */
    private fun readStream(response: Response, owner: Session, acknowledged: List<UnsentMessage>, backoff: Backoff) {
        if (response.body.contentType()?.subtype != "event-stream") throw IOException("the response is not an event stream; check the URL and any proxy")
        update { status = status.copy(connected = true, connectionError = null) }
        val events = EventReader(response.body.source())
        while (true) {
            val data = events.next() ?: throw IOException("the stream has ended")
            val event = decodeOrNull(LiveEvent.serializer(), data) ?: throw IOException("an event is not the JSON that a node sends")
            update {
                copy.conversationsLostBy(event).forEach { conv -> owner.scope.launch { owner.cache.deleteConversation(conv) } }
                apply(event)
                if (event.reset) echoes.forget(acknowledged)
            }
            unsaved.trySend(Unit)
            backoff.reset()
        }
    }

    private fun apply(event: LiveEvent) {
        copy.apply(event)
        status = status.copy(loading = false)
    }

    /** Stores the latest items after a change, without delaying events, and once more when the view closes. */
    private suspend fun keepStored(cache: ViewCache) {
        var stored: LiveEvent? = null
        suspend fun save() {
            val latest = synchronized(lock) { copy.latest(ITEMS_STORED) }
            if (latest != stored) cache.save(address, latest, opened = stored == null)
            stored = latest
        }
        try {
            while (true) {
                unsaved.receive()
                save()
                delay(storeInterval)
            }
        } finally {
            if (unsaved.tryReceive().isSuccess) save()
        }
    }

    private suspend fun hideExpired(): Unit = nextExpiry.collectLatest { expiry ->
        if (expiry == null) return@collectLatest
        while (System.currentTimeMillis() < expiry) delay(minOf(expiry - System.currentTimeMillis(), CLOCK_CHECK_MS))
        update {}
    }

    /** Makes a change, and publishes the state that results. */
    private fun <R> update(change: () -> R): R = synchronized(lock) {
        val result = change()
        val now = System.currentTimeMillis()
        val listed = copy.listed()
        // While the view is connected, the server removes expired messages, because the device's clock may be wrong.
        val current = if (status.connected) listed else listed.mapNotNull { it.withoutExpired(now) }
        nextExpiry.value = if (status.connected) null else current.mapNotNull { it.expiry }.minOrNull()
        published.value = status.copy(
            items = select(current),
            hasOlder = copy.floor > 0,
            unsent = echoes.after(listed),
            names = copy.all.filterIsInstance<User>().associate { it.user to it.name },
            receipts = copy.all.filterIsInstance<Receipt>().associateBy { it.user },
            typing = copy.all.filterIsInstance<Typing>().flatMap { it.users },
        )
        result
    }
}
