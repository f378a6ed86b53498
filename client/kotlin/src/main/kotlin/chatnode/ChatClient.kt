package chatnode

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.ExperimentalCoroutinesApi
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.cancel
import kotlinx.coroutines.delay
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.MutableStateFlow
import kotlinx.coroutines.flow.distinctUntilChanged
import kotlinx.coroutines.flow.flatMapLatest
import kotlinx.coroutines.flow.flowOf
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.launch
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock
import kotlinx.coroutines.withContext
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.addJsonObject
import kotlinx.serialization.json.buildJsonObject
import kotlinx.serialization.json.put
import kotlinx.serialization.json.putJsonArray
import kotlinx.serialization.json.putJsonObject
import okhttp3.OkHttpClient
import okhttp3.Response
import java.io.File
import java.io.IOException
import java.io.InputStream
import java.util.Collections
import kotlin.time.Duration.Companion.seconds

private const val PRESENCE_USERS_MAX = 100
private val typingInterval = 3.seconds

/**
 * A connection to a chatnode cluster. Create one for the whole application.
 *
 * Everything is safe to call on the main thread. Calls retry on other nodes for about 30 seconds, and then throw a [ChatException].
 */
public class ChatClient private constructor(private val transport: Transport, store: Store, provider: TokenProvider?) : AutoCloseable {
    /**
     * Creates a client that continues the password session in [store], or waits for [signIn].
     *
     * @param urls the nodes or front-ends, such as `https://chat.example.org`.
     * @param httpClient supplies interceptors, certificates, DNS and the proxy. The client sets its own timeouts, retries and connection pool.
     */
    public constructor(urls: List<String>, store: Store = MemoryStore(), httpClient: OkHttpClient? = null) : this(Transport(urls, httpClient), store, null)

    /** Creates a client for one [user] of your application. It calls [token] whenever it needs a new token, and retries if that throws. */
    public constructor(urls: List<String>, user: String, store: Store = MemoryStore(), httpClient: OkHttpClient? = null, token: suspend () -> String) :
        this(Transport(urls, httpClient), store, TokenProvider(user, token))

    private val scope = CoroutineScope(SupervisorJob() + blockingIo)
    private val sessions = Sessions(scope, transport, Folder(store), provider)
    private val foreground = MutableStateFlow(true)
    private val sendOrder = Mutex()
    private val typingIn = Collections.synchronizedSet(HashSet<String>())

    init {
        scope.launch(start = CoroutineStart.UNDISPATCHED) {
            try {
                awaitCancellation()
            } finally {
                transport.closeIdleConnections()
            }
        }
    }

    /** The ID of the signed-in user, or null. The first value follows once the store has been read. */
    public val user: Flow<String?> = sessions.changes.map { it?.credentials?.user }.distinctUntilChanged()

    /** The outbox of all conversations. */
    @OptIn(ExperimentalCoroutinesApi::class)
    public val unsent: Flow<List<UnsentMessage>> = sessions.changes.flatMapLatest { it?.outbox?.messages ?: flowOf(emptyList()) }

    /** Starts a password session in place of any current one, and returns the user's ID. After the reason `second_factor_required`, add a [code]. */
    public suspend fun signIn(user: String, password: String, code: String? = null): String {
        val body = buildJsonObject {
            put("user", user)
            put("password", password)
            if (code != null) putJsonObject("second_factor") { put("code", code) }
        }
        return sessions.signIn(Request("POST", listOf("login"), body.toBody()))
    }

    /**
     * Ends the views, deletes the user's data and unsent messages from the store, and revokes the session and its push subscription.
     *
     * Returns false if the server has not confirmed the revocation within a few seconds. The user is signed out on this device regardless.
     */
    public suspend fun signOut(): Boolean = sessions.signOut()

    /** Opens the conversation list in a [scope], such as that of a view model. */
    public fun conversations(scope: CoroutineScope): LiveView<Conversation> = open(ViewAddress(), scope) { it.filterIsInstance<Conversation>() }

    public fun timeline(conv: String, scope: CoroutineScope): LiveView<TimelineItem> = open(ViewAddress(conv), scope) { it.filterIsInstance<TimelineItem>() }

    /** Opens the thread that contains the message [seq]. */
    public fun thread(conv: String, seq: Long, scope: CoroutineScope): LiveView<TimelineItem> =
        open(ViewAddress(conv, seq), scope) { it.filterIsInstance<TimelineItem>() }

    /** Closes the streams of all views. Call it when the app enters the background. The outbox keeps sending. */
    public fun pause() {
        foreground.value = false
    }

    /** Reconnects the views, and retries whatever is waiting at once. */
    public fun resume() {
        transport.retryNow()
        foreground.value = true
    }

    public suspend fun send(conv: String, text: String): Delivery = send(conv, NewMessage(text = text))

    /** Returns once the message is stored in the outbox. It is not cancellable, so that leaving a screen loses no message. */
    public suspend fun send(conv: String, message: NewMessage): Delivery = withContext(NonCancellable) {
        requirePathSegment(conv)
        // The lock is fair, and is taken before switching threads. Messages therefore keep the order of the calls, also from separate coroutines.
        sendOrder.withLock { inSession { outbox.add(conv, message) } }
    }

    /** Sends a rejected message again with a new ID. Returns null if the outbox has no such message that can be sent. */
    public suspend fun retry(id: String): Delivery? = inSession { outbox.retry(id) }

    /** Removes a message from the outbox if it was rejected. */
    public suspend fun discard(id: String): Unit = inSession { outbox.discard(id) }

    /** Clicks one of a message's buttons, through the outbox. */
    public suspend fun click(message: Message, button: Button): Delivery =
        send(message.conv, NewMessage(text = button.label, target = message.seq, click = button.value))

    public suspend fun edit(conv: String, seq: Long, text: String): Ack = edit(conv, seq, MessageEdit(text))

    public suspend fun edit(conv: String, seq: Long, edit: MessageEdit): Ack =
        append("PATCH", messagePath(conv, seq), ChatJson.encodeToJsonElement(MessageEdit.serializer(), edit))

    public suspend fun delete(conv: String, seq: Long): Ack = append("DELETE", messagePath(conv, seq))

    /** Adds or removes one reaction, and keeps the user's others. */
    public suspend fun react(conv: String, seq: Long, emoji: String, remove: Boolean = false): Ack {
        val body = buildJsonObject {
            put("text", emoji)
            put("action", if (remove) "remove" else "add")
        }
        return append("PUT", messagePath(conv, seq) + "reaction", body)
    }

    /** Votes for an option of a poll, counted from 0, or withdraws that vote. */
    public suspend fun vote(message: Message, option: Int, remove: Boolean = false): Ack {
        val chosen = requireNotNull(message.poll?.options?.getOrNull(option)) { "message ${message.seq} has no poll with the option $option, counted from 0" }
        return react(message.conv, message.seq, chosen.reaction, remove)
    }

    public suspend fun closePoll(conv: String, seq: Long): Ack = append("POST", messagePath(conv, seq) + "close")

    /** Marks a conversation as read up to [seq]. Call it for messages that have been on the screen. */
    public suspend fun markRead(conv: String, seq: Long) {
        val body = buildJsonObject {
            putJsonArray("marks") {
                addJsonObject {
                    put("conv", conv)
                    put("read", seq)
                }
            }
        }
        call(Request("POST", listOf("marks"), body.toBody()))
    }

    /** Marks the thread that contains the message [thread] as read up to [seq]. */
    public suspend fun markThreadRead(conv: String, thread: Long, seq: Long) {
        val body = buildJsonObject {
            put("target", thread)
            put("read", seq)
        }
        call(Request("POST", listOf("conversations", conv, "answers", "read"), body.toBody()))
    }

    /** Reports that the user is typing. Call it for every keystroke: it returns at once, and sends at most one request in three seconds. */
    public fun typing(conv: String) {
        val request = Request("POST", listOf("conversations", conv, "typing"))
        if (!typingIn.add(conv)) return
        scope.launch {
            try {
                inSession { attempt(request) {} }
            } catch (_: ChatException) {
                // A late indicator would be wrong, and the next keystroke tries again.
            }
            delay(typingInterval)
            typingIn.remove(conv)
        }
    }

    /** Returns the presence of the [users] who let this user see it. Pass a conversation that they share, unless they are contacts. */
    public suspend fun presence(users: List<String>, conv: String? = null): List<Presence> = users.chunked(PRESENCE_USERS_MAX).flatMap { some ->
        val query = mapOf("users" to some.joinToString(",")) + listOfNotNull(conv?.let { "conv" to it })
        sessions.current().call(Request("GET", listOf("presence"), query = query)) { it.decode(PresenceList.serializer()) }.users
    }

    /**
     * Uploads a file, and returns an item for [NewMessage.attachments].
     *
     * [open] is called several times, and must return the same bytes from the start each time. Its exceptions are passed on.
     * The media [type] is used if the server does not recognize the format.
     */
    public suspend fun upload(conv: String, name: String, type: String? = null, open: () -> InputStream): Attachment =
        inSession { uploadFile(conv, name, type, open) }

    /** Saves an attachment as [target], which changes only if the download succeeds. A failure of the disk throws an `IOException`. */
    public suspend fun download(conv: String, attachment: Attachment, target: File): Unit = inSession { downloadFile(conv, attachment, target) }

    /** Registers this device for push notifications. Call it after each sign-in, and when the device's push token changes. */
    public suspend fun registerPush(subscription: PushSubscription): Unit =
        changePush("PUT", ChatJson.encodeToJsonElement(PushSubscription.serializer(), subscription))

    public suspend fun unregisterPush(): Unit = changePush("DELETE", null)

    /** Creates a conversation, and returns its ID. */
    public suspend fun createConversation(conversation: NewConversation): String =
        append("POST", listOf("conversations"), ChatJson.encodeToJsonElement(NewConversation.serializer(), conversation)).conv

    /** Creates or finds the direct conversation with a user, and returns its ID. */
    public suspend fun direct(user: String): String = createConversation(NewConversation(kind = "direct", to = user))

    /** Calls any other JSON route, such as `/v1/search`. Pass the path and the query unescaped. An empty response is returned as [JsonNull]. */
    public suspend fun request(method: String, path: String, body: JsonElement? = null, query: Map<String, String> = emptyMap()): JsonElement {
        require(path.startsWith("/v1/") && '?' !in path) { "the path must begin with /v1/, and its parameters belong in the argument query" }
        return call(Request(method.uppercase(), path.removePrefix("/v1/").split("/"), body?.toBody(), query))
    }

    /** Ends all views and calls, and closes their connections in the background. The session and the outbox stay in the store. */
    override fun close(): Unit = scope.cancel()

    private fun <T : LiveItem> open(address: ViewAddress, owner: CoroutineScope, select: (List<LiveItem>) -> List<T>) =
        LiveView(address, select, sessions, transport, foreground, owner)

    private suspend fun <T> inSession(block: suspend Session.() -> T): T = sessions.current().let { session -> session.perform { session.block() } }

    private suspend fun call(request: Request): JsonElement = sessions.current().call(request, ::jsonOf)

    private suspend fun append(method: String, path: List<String>, body: JsonElement? = null): Ack =
        sessions.current().call(Request(method, path, body?.toBody())) { it.decode(Ack.serializer()) }

    private suspend fun changePush(method: String, body: JsonElement?) {
        val id = randomId()
        inSession { transport.retrying { authorized { transport.exchange(Request(method, pushPath(it), body?.toBody(), id = id), it, ::jsonOf) } } }
    }

    private fun messagePath(conv: String, seq: Long) = listOf("conversations", conv, "messages", "$seq")

    private fun jsonOf(response: Response): JsonElement = when {
        response.code == 204 || response.request.method == "HEAD" -> JsonNull
        response.body.contentLength() == 0L && response.header("X-Request-Id") != null -> JsonNull
        response.body.contentType()?.subtype == "json" -> response.decode(JsonElement.serializer())
        else -> throw IOException("the response is not JSON")
    }
}
