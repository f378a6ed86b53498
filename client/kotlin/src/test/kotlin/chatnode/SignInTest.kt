package chatnode

import kotlinx.coroutines.flow.first
import kotlinx.serialization.json.jsonArray
import kotlinx.serialization.json.jsonObject
import kotlinx.serialization.json.jsonPrimitive
import okio.Buffer
import okio.ByteString.Companion.toByteString
import java.io.IOException
import java.util.concurrent.atomic.AtomicInteger
import kotlin.test.Test
import kotlin.test.assertContains
import kotlin.test.assertEquals
import kotlin.test.assertFailsWith
import kotlin.test.assertFalse
import kotlin.test.assertNull
import kotlin.test.assertTrue

class SignInTest : NodeTest() {
    @Test
    fun `a provider that fails is asked again`() = runTest {
        val asked = AtomicInteger()
        val chat = client { if (asked.incrementAndGet() == 1) throw IOException("offline") else "$token\n" }
        assertEquals(user, chat.request("GET", "/v1/me").text("user"))
    }

    @Test
    fun `the token of another user is never used`() = runTest {
        val other = register("$user.b")
        val error = assertFailsWith<RejectedException> { client { other }.group() }
        assertContains(error.message.orEmpty(), "a token of $user.b")
    }

    @Test
    fun `a second factor is asked for and accepted`() = runTest {
        val setup = client(MemoryStore())
        val challenge = setup.request("POST", "/v1/two-factor/challenge", json("setup" to "totp"))
        val code = totp(challenge.jsonObject.getValue("totp").text("secret"))
        val added = setup.request("POST", "/v1/two-factor/factors", json("challenge" to challenge.text("challenge"), "code" to code))

        val chat = passwordClient()
        assertEquals("second_factor_required", assertFailsWith<RejectedException> { chat.signIn(user, PASSWORD) }.reason)
        assertNull(chat.user.first())
        chat.signIn(user.uppercase(), PASSWORD, added.jsonObject.getValue("recovery_codes").jsonArray.first().jsonPrimitive.content)
        assertEquals(user, chat.user.first())
    }

    @Test
    fun `a revoked session ends its views, and its outbox waits for the next sign-in`() = runTest {
        val chat = passwordClient()
        chat.signIn(user, PASSWORD)
        val conv = chat.group()
        val device = chat.request("GET", "/v1/me").text("device")
        val view = chat.timeline(conv, this)
        view.until { !it.loading }
        network = { if ("messages" in it.request().url.pathSegments) offline(it) else healthy(it) }
        val delivery = chat.send(conv, "written before")

        client(MemoryStore()).request("DELETE", "/v1/sessions/$device")
        assertEquals("unauthenticated", view.until { it.ended != null }.ended?.code)
        assertFailsWith<SignedOutException> { delivery.await() }
        chat.user.first { it == null }

        network = healthy
        chat.signIn(user, PASSWORD)
        chat.timeline(conv, this).until { it.texts == listOf("written before") }
    }

    @Test
    fun `closing the client keeps its session`() = runTest {
        passwordClient().use { it.signIn(user, PASSWORD) }
        repeat(200) { passwordClient().use { assertEquals(user, it.user.first()) } }
    }

    @Test
    fun `signing out offline deletes everything, and revokes the session later`() = runTest {
        val chat = passwordClient()
        chat.signIn(user, PASSWORD)
        val conv = chat.group()
        val view = chat.timeline(conv, this)
        view.until { !it.loading }
        val observer = ChatClient(listOf(url), user) { checkNotNull(store.read(SESSION_KEY)).let { ChatJson.parseToJsonElement(it).text("token") } }
        observer.use {
            val sameSession = observer.conversations(this)
            sameSession.until { it.connected }
            network = offline
            chat.send(conv, "never sent")

            assertFalse(chat.signOut())
            assertEquals(emptyList(), store.keys())
            assertEquals(emptyList(), view.until { it.ended is SignedOutException }.unsent)
            network = healthy
            chat.resume()
            sameSession.until { !it.connected }
        }
    }

    @Test
    fun `signing out with a token provider removes the push subscription`() = runTest {
        val chat = client()
        chat.registerPush(PushSubscription(kind = "hook", endpoint = url.replace("http:", "https:"), secret = PASSWORD.repeat(3)))
        val path = "/v1/devices/${chat.request("GET", "/v1/me").text("device")}/push"
        assertTrue("endpoint" in chat.request("GET", path).jsonObject)

        assertTrue(chat.signOut())
        assertEquals(emptyList(), store.keys())
        assertFailsWith<SignedOutException> { chat.send("tea", "late") }
        assertFalse("endpoint" in client().request("GET", path).jsonObject)
    }

    /** The current code of an authenticator app (RFC 6238) with a secret in Base32. */
    private fun totp(secret: String): String {
        val bits = secret.map { "ABCDEFGHIJKLMNOPQRSTUVWXYZ234567".indexOf(it).toString(2).padStart(5, '0') }.joinToString("")
        val key = bits.windowed(8, 8).map { it.toInt(2).toByte() }.toByteArray().toByteString()
        val hash = Buffer().writeLong(System.currentTimeMillis() / 30_000).hmacSha1(key)
        val number = Buffer().write(hash.substring(hash[hash.size - 1].toInt() and 15)).readInt() and Int.MAX_VALUE
        return "${number % 1_000_000}".padStart(6, '0')
    }
}
