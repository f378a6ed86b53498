package chatnode

import kotlin.test.Test
import kotlin.test.assertEquals
import kotlin.test.assertNotEquals
import kotlin.test.assertNull
import kotlin.test.assertTrue

class ViewTest {
    private fun ViewCopy.positions() = listed().map { it.positionOrNull }

    @Test
    fun `memory stays bounded, but keeps room for the pages that were asked for`() {
        val copy = ViewCopy()
        copy.apply(event(listOf(message(3_000)), floor = 3_000, reset = true))
        copy.applyPage(event((2_500L..2_999).map { message(it) }, floor = 2_500))
        val generation = copy.generation
        for (batch in (3_001L..13_000).chunked(10)) copy.apply(event(batch.map { message(it) }))

        assertTrue(copy.all.size in 1_500..1_600, "${copy.all.size} items")
        assertEquals((copy.floor..13_000).toList(), copy.positions())
        assertNotEquals(generation, copy.generation)
    }

    @Test
    fun `a page does not undo an edit that arrived below the floor`() {
        val copy = ViewCopy()
        copy.apply(event(listOf(message(9)), floor = 9, reset = true))
        copy.apply(event(listOf(message(8).copy(version = 10, text = "edited"))))
        assertEquals(listOf(9L), copy.positions())

        copy.applyPage(event(listOf(message(8))))
        assertEquals("edited", (copy.listed().first() as Message).text)
    }

    @Test
    fun `a drop outdates the page that is being loaded`() {
        val copy = ViewCopy()
        val generation = copy.generation
        copy.apply(event(emptyList()).copy(drop = listOf("conversation:tea")))
        assertNotEquals(generation, copy.generation)
    }

    @Test
    fun `the stored items have a matching floor, their names and no typing`() {
        val copy = ViewCopy()
        val ann = User(key = "user:ann", name = "Ann", user = "ann", version = 0)
        val others = listOf(ann, ann.copy(key = "user:bob", user = "bob"), Typing(key = "typing", users = listOf("bob"), version = 0))
        copy.apply(event((1L..300).map { message(it) } + others, reset = true))

        assertEquals(event((201L..300).map { message(it) } + ann, floor = 201, reset = true), copy.latest(100))
    }

    @Test
    fun `expired messages are hidden, also as the last message of a row`() {
        val row = ConversationRow(conv = "tea", role = "writer", time = 1, last = LastMessage(sender = "ann", seq = 1, time = 1, expires = 50))
        val conversation = Conversation(key = "tea", position = 1, row = row, version = 1)

        assertNull(message(1).copy(expires = 50).withoutExpired(now = 50))
        assertEquals(message(1), message(1).withoutExpired(now = 50))
        assertEquals(conversation, conversation.withoutExpired(now = 49))
        assertEquals(conversation.copy(row = row.copy(last = null)), conversation.withoutExpired(now = 50))
    }

    @Test
    fun `an unsent message is shown until its item arrives, whether the acknowledgement is early or late`() {
        val unsent = UnsentMessage("id-2", "tea", NewMessage(text = "hello"), time = 1)
        val acknowledged = unsent.copy(ack = Ack(conv = "tea", msgNo = 2, root = "", seq = 2, time = 1))
        val echoes = LocalEchoes(ViewAddress("tea"))
        echoes.update(listOf(unsent), null)
        assertEquals(listOf(unsent), echoes.after(listOf(message(1))))
        assertEquals(emptyList(), echoes.after(listOf(message(1), message(2))))

        echoes.update(emptyList(), acknowledged)
        assertEquals(listOf(acknowledged), echoes.after(listOf(message(1))))
        assertEquals(emptyList(), echoes.after(listOf(message(1), message(2))))
        assertEquals(emptyList(), echoes.acknowledged)
    }

    @Test
    fun `replies and clicks are shown where the server will put them`() {
        val messages = listOf(
            NewMessage(text = "plain"),
            NewMessage(text = "both", target = 1),
            NewMessage(text = "nested", target = 2, only = "thread"),
            NewMessage(text = "click", target = 1, click = "yes"),
            NewMessage(text = "elsewhere", target = 7, only = "thread"),
        )

        fun shownIn(thread: Long?) = LocalEchoes(ViewAddress("tea", thread)).run {
            update(messages.map { UnsentMessage(randomId(), "tea", it, time = 1) }, null)
            after(listOf(message(1), message(2))).map { it.message.text }
        }
        assertEquals(listOf("plain", "both"), shownIn(null))
        assertEquals(listOf("both", "nested", "click"), shownIn(1))
    }
}
