package chatnode

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.cancelChildren
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.runBlocking
import kotlinx.coroutines.withTimeout
import kotlinx.serialization.json.JsonElement
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.JsonPrimitive
import kotlinx.serialization.json.jsonObject
import kotlinx.serialization.json.jsonPrimitive
import okhttp3.Interceptor
import okhttp3.OkHttpClient
import okhttp3.Response
import org.junit.jupiter.api.AfterEach
import org.junit.jupiter.api.Assumptions.assumeTrue
import java.io.IOException
import kotlin.time.Duration.Companion.minutes

internal const val PASSWORD = "correct horse"

/** Runs a test in real time, and closes the views that it has opened. The time limit only ends a test that hangs. */
internal fun runTest(body: suspend CoroutineScope.() -> Unit): Unit = runBlocking {
    withTimeout(2.minutes) {
        body()
        coroutineContext.cancelChildren()
    }
}

internal fun message(seq: Long) =
    Message(conv = "tea", id = "id-$seq", key = "$seq", position = seq, sender = "ann", seq = seq, text = "", time = 1, version = seq)

internal fun event(put: List<LiveItem>, floor: Long = 0, reset: Boolean = false) = LiveEvent("cursor", emptyList(), floor, put, reset)

internal fun json(vararg fields: Pair<String, String>) = JsonObject(fields.associate { it.first to JsonPrimitive(it.second) })

internal fun JsonElement.text(field: String) = jsonObject.getValue(field).jsonPrimitive.content

internal suspend fun <T : LiveItem> LiveView<T>.until(condition: (ViewState<T>) -> Boolean) = state.first(condition)

internal val ViewState<TimelineItem>.texts get() = items.filterIsInstance<Message>().map { it.text }

/** Gives each test its own user on the node that test/e2e/sdks starts. */
abstract class NodeTest {
    protected val url: String = System.getenv("CHATNODE_URL").orEmpty().also { assumeTrue(it.isNotEmpty(), "CHATNODE_URL names no node") }
    protected val store = MemoryStore()
    protected val user = "u" + randomId().take(8)
    protected val token = register(user)
    private val clients = mutableListOf<ChatClient>()

    /** Sees every request of the test's clients, and can break it. */
    @Volatile protected var network: (Interceptor.Chain) -> Response = healthy
    private val http = OkHttpClient.Builder().addInterceptor { network(it) }.build()

    @AfterEach
    fun closeClients() = clients.forEach { it.close() }

    protected fun register(name: String): String = runBlocking {
        val request = Request("POST", listOf("register"), json("user" to name, "password" to PASSWORD).toBody())
        Transport(listOf(url), null).run { retrying { exchange(request, null) { it.decode(Grant.serializer()).token } } }
    }

    protected fun client(store: Store = this.store, provider: suspend () -> String = { token }) =
        ChatClient(listOf(url), user, store, http, provider).also { clients += it }

    protected fun passwordClient() = ChatClient(listOf(url), store, http).also { clients += it }

    protected suspend fun ChatClient.group() = createConversation(NewConversation(kind = "group", conv = "g" + randomId()))
}

internal val healthy: (Interceptor.Chain) -> Response = { it.proceed(it.request()) }
internal val offline: (Interceptor.Chain) -> Response = { throw IOException("offline") }
