package chatnode

import com.sun.net.httpserver.HttpServer
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.launch
import kotlinx.serialization.json.jsonObject
import okhttp3.Call
import okhttp3.EventListener
import okhttp3.OkHttpClient
import java.net.InetAddress
import java.net.InetSocketAddress
import java.util.concurrent.CopyOnWriteArrayList
import java.util.concurrent.atomic.AtomicInteger
import kotlin.test.Test
import kotlin.test.assertContains
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.test.assertFalse
import kotlin.test.assertIs
import kotlin.test.assertNotSame

class ClientTest : NodeTest() {
    @Test
    fun `bad arguments fail at once`() = runTest {
        for (urls in listOf(emptyList(), listOf("localhost:74000"), listOf("ws://localhost:7400"))) {
            assertContains(assertFailsWith<IllegalArgumentException> { ChatClient(urls) }.message.orEmpty(), "URL")
        }
        val chat = client()
        assertFailsWith<IllegalArgumentException> { chat.send("..", "hello") }
        assertFailsWith<IllegalArgumentException> { chat.timeline("", this) }
        assertFailsWith<IllegalArgumentException> { chat.request("GET", "/v1/search?q=tea") }
        assertFailsWith<IllegalArgumentException> { chat.vote(message(1), 0) }
        assertEquals("invalid", assertFailsWith<RejectedException> { chat.delete("a/b?c", 1) }.code)
    }

    @Test
    fun `secrets are not printed`() = runTest {
        val error = assertFailsWith<RejectedException> { client { "Bearer $token" }.request("GET", "/v1/me") }
        assertFalse(token in error.stackTraceToString())
        assertFalse(token in PushSubscription(kind = "fcm", token = token).toString())
    }

    @Test
    fun `pages and redirects of a captive portal lead to the next node`() = runTest {
        val conv = client().group()
        val requests = CopyOnWriteArrayList<String>()
        val portal = HttpServer.create(InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0)
        portal.createContext("/") { exchange ->
            val status = exchange.requestURI.path.split("/")[1]
            requests += status
            exchange.responseHeaders.add("Location", "/followed")
            exchange.sendResponseHeaders(status.toIntOrNull() ?: 200, 0)
            exchange.responseBody.use { it.write("<h1>Welcome</h1>".toByteArray()) }
        }
        portal.start()
        try {
            val statuses = listOf("200", "307", "403")
            ChatClient(statuses.map { "http://127.0.0.1:${portal.address.port}/$it" } + url, user) { token }.use { it.send(conv, "hello").await() }
            assertEquals(statuses, requests)
        } finally {
            portal.stop(0)
        }
    }

    @Test
    fun `a hundred views leave room for calls, and share one token`() = runTest {
        val asked = AtomicInteger()
        val chat = client { token.also { asked.incrementAndGet() } }
        val conv = client().group()
        val views = List(100) { chat.timeline(conv, this) }
        views.forEach { view -> view.until { it.connected } }

        chat.send(conv, "hello").await()
        views.forEach { view -> view.until { it.texts == listOf("hello") } }
        assertEquals(1, asked.get())
    }

    @Test
    fun `canceling a view's scope closes its connection on another thread`() = runTest {
        val canceledOn = CompletableDeferred<Thread>()
        val listener = object : EventListener() {
            override fun canceled(call: Call) {
                canceledOn.complete(Thread.currentThread())
            }
        }
        ChatClient(listOf(url), user, httpClient = OkHttpClient.Builder().eventListener(listener).build()) { token }.use { chat ->
            val opened = CompletableDeferred<LiveView<Conversation>>()
            val screen = launch { opened.complete(chat.conversations(this)) }
            opened.await().until { it.connected }
            assertFalse(canceledOn.isCompleted)

            screen.cancel()
            screen.join()
            assertNotSame(Thread.currentThread(), canceledOn.await())
        }
    }

    @Test
    fun `closing the client ends its views and calls with an error`() = runTest {
        network = offline
        val chat = client()
        val view = chat.conversations(this)
        val delivery = chat.send("tea", "hello")
        val waiting = listOf(async { runCatching { delivery.await() } }, async { runCatching { chat.delete("tea", 2) } })
        view.until { it.connectionError is UnreachableException }

        chat.close()
        waiting.awaitAll().forEach { assertIs<ClosedException>(it.exceptionOrNull()) }
        view.until { it.ended is ClosedException }
        assertFailsWith<ClosedException> { chat.send("tea", "late") }
    }

    @Test
    fun `an offline view hides a stored message when it expires`() = runTest {
        val items = listOf(message(1).copy(text = "expiring", expires = System.currentTimeMillis() + 300), message(2).copy(text = "kept"))
        ViewCache(Folder(store, "$user/views/")).save(ViewAddress("tea"), event(items, reset = true), opened = true)
        network = offline
        assertFalse(client().timeline("tea", this).until { it.texts == listOf("kept") }.loading)
    }

    @Test
    fun `direct conversations, polls, threads and push work`() = runTest {
        val chat = client()
        register("$user.b")
        val conv = chat.direct("$user.b")
        assertEquals(conv, chat.direct("$user.b"))
        val poll = chat.send(conv, NewMessage(text = "When?", poll = NewPoll(listOf("Today", "Never")))).await()
        chat.closePoll(conv, poll.seq)
        chat.markThreadRead(conv, poll.seq, poll.seq)
        chat.timeline(conv, this).until { (it.items.lastOrNull() as? Message)?.poll?.closed == true }

        chat.registerPush(PushSubscription(kind = "hook", endpoint = url.replace("http:", "https:"), secret = PASSWORD.repeat(3)))
        chat.unregisterPush()
        val device = chat.request("GET", "/v1/me").text("device")
        assertFalse("endpoint" in chat.request("GET", "/v1/devices/$device/push").jsonObject)
    }
}
