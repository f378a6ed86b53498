package chatnode

import kotlinx.serialization.DeserializationStrategy
import kotlinx.serialization.Serializable
import kotlinx.serialization.json.Json
import kotlinx.serialization.modules.SerializersModule
import kotlinx.serialization.modules.polymorphic

/** Converts the models to and from the server's JSON. It ignores the fields and item types of later servers. */
public val ChatJson: Json = Json {
    ignoreUnknownKeys = true
    coerceInputValues = true
    serializersModule = SerializersModule { polymorphic(LiveItem::class) { defaultDeserializer { UnknownItem.serializer() } } }
}

/** Stands for an item of a later server, which views skip. */
@Serializable
internal data object UnknownItem : LiveItem {
    override val key: String get() = ""
    override val version: Long get() = 0
}

/** Returns null for anything but a valid value. The parser's exception is dropped because it quotes the text, which may contain a token. */
internal fun <T> decodeOrNull(deserializer: DeserializationStrategy<T>, text: String): T? = try {
    ChatJson.decodeFromString(deserializer, text)
} catch (_: IllegalArgumentException) {
    null
}
