package chatnode

import kotlinx.serialization.DeserializationStrategy
import kotlinx.serialization.json.JsonElement
import okhttp3.HttpUrl
import okhttp3.MediaType.Companion.toMediaType
import okhttp3.RequestBody
import okhttp3.RequestBody.Companion.toRequestBody
import okhttp3.Response
import java.io.IOException
import java.util.UUID

/** What authorizes a request. It is no data class, so that it does not print the token. */
internal class Access(val token: String, val device: String?)

/** A request for any node. All its attempts have the same [id] as their `Idempotency-Key`. */
internal class Request(
    private val method: String,
    private val path: List<String>,
    private val body: RequestBody? = null,
    private val query: Map<String, String> = emptyMap(),
    private val headers: Map<String, String> = emptyMap(),
    private val id: String = randomId(),
) {
    init {
        path.forEach(::requirePathSegment)
    }

    fun toOkHttp(node: HttpUrl, access: Access?): okhttp3.Request {
        val url = node.newBuilder().addPathSegment("v1")
        path.forEach(url::addPathSegment)
        query.forEach { (name, value) -> url.addQueryParameter(name, value) }

        val reads = method == "GET" || method == "HEAD"
        val request = okhttp3.Request.Builder().url(url.build()).method(method, if (reads) body else body ?: RequestBody.EMPTY)
        headers.forEach { (name, value) -> request.header(name, value) }
        if (!reads) request.header("Idempotency-Key", id)
        access?.token?.let { request.header("Authorization", "Bearer $it") }
        access?.device?.let { request.header("Chatnode-Device", it) }
        return request.build()
    }
}

internal fun randomId() = UUID.randomUUID().toString()

/** These segments cannot be escaped, and would lead to another route. */
internal fun requirePathSegment(segment: String) = require(segment !in setOf("", ".", "..")) { "\"$segment\" is not a valid ID or path segment" }

internal fun JsonElement.toBody(): RequestBody = toString().toRequestBody("application/json".toMediaType())

/** Anything but the expected JSON comes from a proxy or a captive portal, so it counts as a network failure. */
internal fun <T> Response.decode(deserializer: DeserializationStrategy<T>): T =
    decodeOrNull(deserializer, body.string()) ?: throw IOException("the response is not the JSON that a node sends")
