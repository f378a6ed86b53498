package chatnode

import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.Dispatchers
import kotlinx.coroutines.awaitCancellation
import kotlinx.coroutines.delay
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.flow.MutableStateFlow
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.flow.update
import kotlinx.coroutines.launch
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import okhttp3.Authenticator
import okhttp3.ConnectionPool
import okhttp3.HttpUrl
import okhttp3.HttpUrl.Companion.toHttpUrlOrNull
import okhttp3.OkHttpClient
import okhttp3.Response
import java.io.IOException
import java.util.concurrent.atomic.AtomicBoolean
import java.util.concurrent.atomic.AtomicInteger
import kotlin.random.Random
import kotlin.time.Duration
import kotlin.time.Duration.Companion.milliseconds
import kotlin.time.Duration.Companion.seconds
import kotlin.time.TimeSource

/** Each open view blocks a thread. Those threads do not count against the 64 of [Dispatchers.IO], which the application needs. */
internal val blockingIo = Dispatchers.IO.limitedParallelism(Int.MAX_VALUE)

internal val silenceMax = 15.seconds
private val callPatience = 30.seconds
private val firstDelay = 250.milliseconds
private val longestDelay = 5.seconds
private const val PROBLEM_BYTES_MAX = 64 * 1024L

/** The progress of one operation's retries. */
internal class Backoff {
    private var delay = firstDelay
    private var start = TimeSource.Monotonic.markNow()
    private var reached = 0L

    val elapsed: Duration get() = start.elapsedNow()

    /** An attempt calls this after it has made progress, so that a long stream or transfer survives any number of interruptions. */
    fun reset() {
        delay = firstDelay
        start = TimeSource.Monotonic.markNow()
    }

    /** Counts a transfer's position as progress unless an earlier attempt has come as far. */
    fun advanceTo(position: Long) {
        if (position > reached) reset()
        reached = maxOf(reached, position)
    }

    fun nextDelay(): Duration {
        val jittered = delay * Random.nextDouble(0.5, 1.0)
        delay = minOf(delay * 2, longestDelay)
        return jittered
    }
}

// Every SDK has this rule, and client/testdata/addresses.json tests them all.
private val loopback = Regex("""^(localhost|127(\.[0-9]{1,3}){3}|\[::1\])(:[0-9]+)?([/?#]|$)""", RegexOption.IGNORE_CASE)

/** Returns the URL of a node, or null if the address is invalid. No scheme means https, except on loopback. */
internal fun parseAddress(address: String): HttpUrl? {
    val text = address.trim()
    val scheme = when {
        "://" in text -> ""
        loopback.containsMatchIn(text) -> "http://"
        else -> "https://"
    }
    return (scheme + text).toHttpUrlOrNull()
}

/** The JDK and Android report a response in plain HTTP only in the text of an exception. */
private val noTls = Regex("unrecognized SSL message|Unable to parse TLS packet header|WRONG_VERSION_NUMBER", RegexOption.IGNORE_CASE)

/** Sends requests to the nodes, and is the only place that retries. */
internal class Transport(urls: List<String>, template: OkHttpClient?) {
    private val nodes: List<HttpUrl> = urls.mapIndexed { i, url ->
        requireNotNull(parseAddress(url)) { "urls[$i] is not valid; write a node's URL as in https://chat.example.org" }
    }
    private val current = AtomicInteger()
    private val wakeups = MutableStateFlow(0)

    // After a change of network, each idle connection would cost one timeout. The pool is our own so that we may empty it then.
    private val pool = ConnectionPool()
    private val poolIsSuspect = AtomicBoolean()

    // Building a client loads the trusted certificates, which must not happen on the main thread.
    private val http by lazy {
        (template?.newBuilder() ?: OkHttpClient.Builder())
            .connectionPool(pool)
            .cache(null)
            .authenticator(Authenticator.NONE)
            .followRedirects(false)
            .retryOnConnectionFailure(false)
            .callTimeout(Duration.ZERO)
            .connectTimeout(silenceMax)
            .readTimeout(silenceMax)
            .writeTimeout(silenceMax)
            .build()
    }

    init {
        require(nodes.isNotEmpty()) { "urls is empty; pass the URL of at least one node" }
    }

    /** Repeats an attempt after temporary failures, for about 30 seconds. A [persistent] operation never gives up, and also waits for a valid token. */
    suspend fun <T> retrying(persistent: Boolean = false, attempt: suspend (Backoff) -> T): T {
        val backoff = Backoff()
        while (true) {
            val wakeup = wakeups.value
            try {
                return attempt(backoff)
            } catch (e: ChatException) {
                val demanded = ((e as? RejectedException)?.problem?.retryAfterMs ?: 0).milliseconds
                val mayPass = e.isTemporary || e.needsNewToken || e.isMisaddressed
                val repeats = if (persistent) mayPass else e.isTemporary && backoff.elapsed + demanded < callPatience
                if (!repeats) throw e
                delay(demanded)
                withTimeoutOrNull(backoff.nextDelay()) { wakeups.first { it != wakeup } }
            }
        }
    }

    /** Ends the waits of all retries, because the network has probably changed. */
    fun retryNow() {
        poolIsSuspect.set(true)
        wakeups.update { it + 1 }
    }

    /** Makes one attempt, and passes a successful response to [read], which may block. After a temporary failure, the next node takes over. */
    suspend fun <T> exchange(request: Request, access: Access?, read: (Response) -> T): T {
        val index = current.get()
        try {
            return execute(request.toOkHttp(nodes[index], access), read)
        } catch (e: ChatException) {
            if (e.isTemporary || e.isMisaddressed) current.compareAndSet(index, (index + 1) % nodes.size)
            throw e
        }
    }

    /** Blocks, because closing a TLS connection writes to it. */
    fun closeIdleConnections() = pool.evictAll()

    // OkHttp queues all but five asynchronous calls to a host, but does not limit synchronous ones.
    private suspend fun <T> execute(request: okhttp3.Request, read: (Response) -> T): T = withContext(blockingIo) {
        if (poolIsSuspect.getAndSet(false)) closeIdleConnections()
        val call = http.newCall(request)
        val finished = AtomicBoolean()
        // A cancellation handler would run on the canceling thread, which may be the main thread. A coroutine does not.
        val canceler = launch(start = CoroutineStart.UNDISPATCHED) {
            try {
                awaitCancellation()
            } finally {
                if (!finished.get()) call.cancel()
            }
        }
        try {
            call.execute().use { read(it.requireSuccess()) }
        } catch (e: IOException) {
            ensureActive()
            poolIsSuspect.set(true)
            val advice = if (noTls.containsMatchIn(e.message.orEmpty())) "; if this server does not use TLS, write its URL with http://" else ""
            throw UnreachableException("cannot reach ${request.url.host}:${request.url.port}: $e$advice", e)
        } finally {
            finished.set(true)
            canceler.cancel()
        }
    }

    /** Only a node's own problem document is a rejection. The page of a proxy or a captive portal says nothing about the request. */
    private fun Response.requireSuccess(): Response {
        val subtype = body.contentType()?.subtype
        if (isSuccessful && subtype != "html") return this
        val problem = if (subtype == "problem+json") decodeOrNull(Problem.serializer(), peekBody(PROBLEM_BYTES_MAX).string()) else null
        if (problem != null) throw RejectedException(problem)
        throw IOException("the response with the status $code is not from a node; check the URL and any proxy")
    }
}
