package chatnode

import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeout
import kotlinx.serialization.json.JsonObject
import kotlinx.serialization.json.buildJsonObject
import kotlinx.serialization.json.put

/** The only key of the store that is not in a user's folder. */
internal const val SESSION_KEY = "session"

/** A user's source of tokens. [Session] never calls it concurrently. */
internal interface Credentials {
    val user: String

    /** The latest token, which may have expired. */
    val latest: Access?

    /** Gets a new token. Throws [SignedOutException] if there will never be one. */
    suspend fun renew(): Access

    /** Makes the server stop trusting and notifying this device, as far as it can. It does not use the store. */
    suspend fun revoke()
}

/** Tokens that the application issues. */
internal class ProvidedTokens(
    override val user: String,
    private val device: String,
    private val provider: suspend () -> String,
    private val transport: Transport,
) : Credentials {
    @Volatile override var latest: Access? = null

    override suspend fun renew(): Access {
        val token = ask()
        val me = transport.exchange(Request("GET", listOf("me")), Access(token, null)) { it.decode(Me.serializer()) }
        // If the application has switched accounts, this user's outbox must not be sent in the other's name.
        if (me.user != user) throw unusable("the token provider returned a token of ${me.user}, but this client belongs to $user")
        return Access(token, me.device.ifEmpty { device }).also { latest = it }
    }

    override suspend fun revoke() {
        suspend fun unregister(access: Access) = transport.exchange(Request("DELETE", pushPath(access)), access) { it.decode(JsonObject.serializer()) }
        transport.retrying {
            try {
                unregister(latest ?: renew())
            } catch (e: RejectedException) {
                if (e.needsNewToken) unregister(renew()) else throw e
            }
        }
    }

    private suspend fun ask(): String {
        val token = try {
            withTimeout(silenceMax) { provider() }.trim()
        } catch (e: Exception) {
            currentCoroutineContext().ensureActive()
            throw UnreachableException("the token provider has failed: $e", e)
        }
        if (token.isEmpty() || token.any { it !in '!'..'~' }) throw unusable("the token provider must return only the token, without spaces or a prefix")
        return token
    }

    private fun unusable(detail: String) = RejectedException(localProblem(401, "unauthenticated", detail))
}

/** The tokens of a password session. */
internal class RefreshedTokens(@Volatile private var grant: Grant, private val store: Folder, private val transport: Transport) : Credentials {
    override val user: String = grant.user
    override val latest: Access get() = Access(grant.token, grant.device)

    // The server accepts a used refresh token for only a minute, so a lost response is retried even if no caller waits for it any longer.
    override suspend fun renew(): Access {
        val request = withRefreshToken("refresh")
        grant = transport.retrying(persistent = true) {
            try {
                transport.exchange(request, null) { it.decode(Grant.serializer()) }
            } catch (e: RejectedException) {
                throw if (e.isTemporary || e.isMisaddressed) e else SignedOutException("the session has ended; sign in again", e)
            }
        }
        transport.retrying(persistent = true) { save() }
        return latest
    }

    suspend fun save() = withContext(NonCancellable) { store.write(SESSION_KEY, ChatJson.encodeToString(Grant.serializer(), grant)) }

    override suspend fun revoke() {
        val request = withRefreshToken("logout")
        transport.retrying(persistent = true) {
            try {
                transport.exchange(request, null) { it.decode(JsonObject.serializer()) }
            } catch (e: RejectedException) {
                if (!e.needsNewToken) throw e // otherwise the session has ended already
            }
        }
    }

    private fun withRefreshToken(route: String) = Request("POST", listOf(route), buildJsonObject { put("refresh_token", grant.refreshToken) }.toBody())
}

internal fun pushPath(access: Access) = listOf("devices", access.device.orEmpty(), "push")
