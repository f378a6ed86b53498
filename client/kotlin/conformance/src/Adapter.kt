import chatnode.Attachment
import chatnode.ChatClient
import chatnode.ChatException
import chatnode.ChatJson
import chatnode.FileStore
import chatnode.LiveItem
import chatnode.LiveView
import chatnode.Message
import chatnode.NewMessage
import chatnode.PushSubscription
import chatnode.ViewState
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.cancelChildren
import kotlinx.coroutines.runBlocking
import kotlinx.serialization.json.JsonNull
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.addJsonObject
import kotlinx.serialization.json.buildJsonObject
import kotlinx.serialization.json.decodeFromJsonElement
import kotlinx.serialization.json.encodeToJsonElement
import kotlinx.serialization.json.put
import kotlinx.serialization.json.putJsonArray
import java.io.File

/** Connects the SDK to the suite that docs/reference/conformance.md describes. */
fun main() = runBlocking {
    val urls = System.getenv("CHATNODE_URLS").split(",")
    val store = FileStore(File(System.getenv("CHATNODE_STORE")))
    val user = System.getenv("CHATNODE_USER")
    val chat = if (user.isNullOrEmpty()) ChatClient(urls, store) else ChatClient(urls, user, store) { File(System.getenv("CHATNODE_TOKEN_FILE")).readText() }
    val adapter = Adapter(chat, this)
    val output = System.out.bufferedWriter()
    for (line in System.`in`.bufferedReader().lineSequence()) {
        val answer = try {
            adapter.answer(ChatJson.decodeFromString<JsonObject>(line))
        } catch (e: ChatException) {
            System.err.println(e)
            objectOf("error", e.code)
        }
        output.write("$answer\n")
        output.flush()
    }
    coroutineContext.cancelChildren()
    chat.close()
}

private class Adapter(private val chat: ChatClient, private val scope: CoroutineScope) {
    private val views = mutableMapOf<String, LiveView<LiveItem>>()

    suspend fun answer(command: JsonObject): JsonObject = with(command) {
        when (val name = field<String>("do")) {
            "show" -> return describe(view().state.value)
            "presence" -> return objectOf("users", chat.presence(field("users"), field("conv")))
            "upload" -> return objectOf("attachment", chat.upload(field("conv"), field("name")) { File(field<String>("path")).inputStream() })
            "open" -> views.put(field("view"), open(field("conv"), field("thread")))?.close()
            "older" -> view().loadOlder()
            "send" -> chat.send(field("conv"), field<NewMessage>("message"))
            "edit" -> chat.edit(field("conv"), field("seq"), field<String>("text"))
            "delete" -> chat.delete(field("conv"), field("seq"))
            "react" -> chat.react(field("conv"), field("seq"), field("emoji"), field<Boolean?>("remove") == true)
            "vote" -> chat.vote(message(), field("option"))
            "click" -> chat.click(message(), message().buttons.single { it.value == field<String>("value") })
            "read" -> chat.markRead(field("conv"), field("seq"))
            "typing" -> chat.typing(field("conv"))
            "download" -> chat.download(field("conv"), field<Attachment>("attachment"), File(field<String>("path")))
            "push" -> chat.registerPush(field<PushSubscription>("subscription"))
            "sign_in" -> chat.signIn(field("user"), field("password"))
            "sign_out" -> chat.signOut()
            "pause" -> chat.pause()
            "resume" -> chat.resume()
            else -> error("unknown command $name")
        }
        JsonObject(emptyMap())
    }

    private fun open(conv: String?, thread: Long?): LiveView<LiveItem> = when {
        conv == null -> chat.conversations(scope)
        thread == null -> chat.timeline(conv, scope)
        else -> chat.thread(conv, thread, scope)
    }

    private fun JsonObject.view() = views.getValue(field("view"))

    private fun JsonObject.message() = view().state.value.items.filterIsInstance<Message>().single { it.seq == field<Long>("seq") }

    private fun describe(state: ViewState<LiveItem>) = buildJsonObject {
        put("items", ChatJson.encodeToJsonElement(state.items))
        put("more", state.hasOlder)
        putJsonArray("unsent") {
            for (unsent in state.unsent) {
                addJsonObject {
                    put("text", unsent.message.text)
                    put("error", unsent.error?.code)
                }
            }
        }
        put("typing", ChatJson.encodeToJsonElement(state.typing))
        put("receipts", ChatJson.encodeToJsonElement(state.receipts.mapValues { it.value.read }))
        put("names", ChatJson.encodeToJsonElement(state.names))
        put("ended", state.ended?.code)
    }
}

private inline fun <reified T> JsonObject.field(name: String): T = ChatJson.decodeFromJsonElement(get(name) ?: JsonNull)

private inline fun <reified T> objectOf(name: String, value: T) = JsonObject(mapOf(name to ChatJson.encodeToJsonElement(value)))
