package chatnode

import kotlinx.coroutines.CoroutineStart
import kotlinx.coroutines.async
import kotlinx.coroutines.awaitAll
import kotlinx.coroutines.flow.first
import kotlinx.coroutines.launch
import okio.Buffer
import java.io.IOException
import kotlin.test.Test
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.test.assertNotEquals
import kotlin.test.assertNull

class OutboxTest : NodeTest() {
    @Test
    fun `messages keep the order of the calls, even if a caller is canceled`() = runTest {
        val chat = client()
        val conv = chat.group()
        launch(start = CoroutineStart.UNDISPATCHED) { chat.send(conv, "0") }.cancel()
        (1..30).map { async { chat.send(conv, "$it").await() } }.awaitAll()

        assertEquals((0..30).map { "$it" }, chat.timeline(conv, this).until { "30" in it.texts }.texts)
    }

    @Test
    fun `a message concerns only the views of its conversation`() = runTest {
        val conv = client().group()
        val transport = Transport(listOf(url), null)
        val session = Session(ProvidedTokens(user, randomId(), { token }, transport), Folder(MemoryStore()), transport, this)
        val calls = mutableListOf<String?>()
        for (observed in listOf(conv, "other", null)) session.outbox.observe(OutboxObserver(observed) { _, _ -> calls += observed })
        calls.clear()
        session.outbox.add(conv, NewMessage(text = "hello")).await()

        assertEquals<List<String?>>(listOf(conv, conv), calls)
    }

    @Test
    fun `a stuck conversation does not block another`() = runTest {
        val chat = client()
        val (stuck, other) = List(2) { chat.group() }
        network = { if (stuck in it.request().url.pathSegments) offline(it) else healthy(it) }
        chat.send(stuck, "waits")
        chat.send(other, "passes").await()

        assertEquals(listOf(stuck), chat.unsent.first().map { it.conv })
    }

    @Test
    fun `a rejected message is retried once with a new ID, or discarded`() = runTest {
        val chat = client()
        val conv = "later-$user"
        val (first, second) = listOf("retried", "discarded").map { chat.send(conv, it) }
        assertEquals("not_found", assertFailsWith<RejectedException> { second.await() }.code)
        chat.createConversation(NewConversation(kind = "group", conv = conv))

        val again = checkNotNull(chat.retry(first.id))
        assertNull(chat.retry(first.id))
        assertNotEquals(first.id, again.id)
        again.await()
        chat.discard(second.id)
        assertEquals(listOf("retried"), chat.timeline(conv, this).until { !it.loading }.texts)
        assertEquals(emptyList(), store.keys().filter { "/outbox/" in it })
    }

    @Test
    fun `an old or unreadable message is reported and kept`() = runTest {
        val conv = client(MemoryStore()).group()
        store.write("$user/outbox/a", "{damaged")
        store.write("$user/outbox/b", """{"key":"b","order":1,"unsent":{"id":"${randomId()}","conv":"$conv","message":{"text":"old"},"time":1}}""")
        val chat = client()
        chat.send(conv, "new").await()

        assertEquals(listOf("corrupt", "expired"), chat.unsent.first().map { it.error?.code })
        assertEquals("{damaged", store.read("$user/outbox/a"))
        assertEquals(listOf("new"), chat.timeline(conv, this).until { !it.loading }.texts)
    }

    @Test
    fun `a full disk fails the send but not the view`() = runTest {
        val conv = client().group()
        val full = object : Store by store {
            override suspend fun write(key: String, value: String) = throw IOException("no space left")
        }
        val chat = client(full)
        assertFailsWith<StoreException> { chat.send(conv, "lost") }
        assertEquals(emptyList(), chat.unsent.first())

        val view = chat.timeline(conv, this)
        view.until { !it.loading }
        client(MemoryStore()).send(conv, "seen")
        view.until { it.texts == listOf("seen") }
    }

    @Test
    fun `a message has the option that a node of the previous release needs to read nothing`() = runTest {
        val chat = client()
        val conv = chat.group()
        val keptUnread = mutableListOf<Boolean>()
        network = { chain ->
            keptUnread += "keep_unread" in Buffer().also { chain.request().body?.writeTo(it) }.readUtf8()
            healthy(chain)
        }
        chat.send(conv, "hello").await()

        assertEquals(listOf(true), keptUnread)
    }
}
