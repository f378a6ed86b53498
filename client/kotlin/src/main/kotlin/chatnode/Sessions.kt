package chatnode

import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.async
import kotlinx.coroutines.flow.Flow
import kotlinx.coroutines.flow.MutableStateFlow
import kotlinx.coroutines.flow.filterNotNull
import kotlinx.coroutines.flow.map
import kotlinx.coroutines.isActive
import kotlinx.coroutines.launch
import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import kotlin.time.Duration.Companion.seconds

private const val DEVICE_KEY = "device"
private val deviceId = Regex("[0-9a-f-]{36}")

/** How long signing out waits for the server. */
private val revocationWait = 5.seconds

/** The arguments of a client whose tokens the application issues. */
internal class TokenProvider(val user: String, val token: suspend () -> String) {
    init {
        require(user.isNotEmpty() && '/' !in user) { "\"$user\" is not a valid user ID; pass the ID for which your server issues the tokens" }
    }
}

/** Decides who is signed in: it restores, replaces and ends the client's one [Session]. */
internal class Sessions(private val scope: CoroutineScope, private val transport: Transport, private val store: Folder, private val provider: TokenProvider?) {
    private class Slot(val session: Session?)

    /** Serializes all changes of [slot], together with the store's writes that belong to them. */
    private val lock = Mutex()

    /** Null until the store has been read. */
    private val slot = MutableStateFlow<Slot?>(null)

    /** Outlives a session that the server has ended, so that signing out still deletes its outbox. */
    private var latest: Session? = null

    val changes: Flow<Session?> = slot.filterNotNull().map { it.session }

    init {
        // The outbox is sent even if the application makes no call.
        scope.launch { transport.retrying(persistent = true) { lock.withLock { restore() } } }
    }

    suspend fun current(): Session {
        if (!scope.isActive) throw ClosedException()
        if (slot.value == null) change {}
        return slot.value?.session ?: throw SignedOutException("no user is signed in; call signIn first")
    }

    suspend fun signIn(request: Request): String {
        check(provider == null) { "this client has a token provider; create one without it to sign in with a password" }
        if (!scope.isActive) throw ClosedException()
        val grant = transport.retrying { transport.exchange(request, null) { it.decode(Grant.serializer()) } }
        change {
            slot.value?.session?.let { replaced ->
                retire(replaced, "another sign-in has replaced this session")
                revoke(replaced)
            }
            val credentials = RefreshedTokens(grant, store, transport)
            credentials.save()
            open(credentials)
        }
        return grant.user
    }

    /** Returns whether the server has confirmed the revocation. If not, the client keeps trying in the background. */
    suspend fun signOut(): Boolean {
        val revocation = change {
            latest?.let { session ->
                stop(session, "the user has signed out")
                val started = revoke(session)
                // The session's key goes last, so that a crash in between leaves no data without a way to delete it.
                session.folder.clear()
                if (provider == null) store.delete(SESSION_KEY)
                latest = null
                started
            }
        } ?: return true
        withTimeoutOrNull(revocationWait) { revocation.join() }
        return revocation.isCompleted && !revocation.isCancelled
    }

    /** A change is not cancellable, because half of one would leave the store and the memory in disagreement. */
    private suspend fun <T> change(block: suspend () -> T): T = withContext(NonCancellable + blockingIo) {
        lock.withLock {
            if (!scope.isActive) throw ClosedException()
            restore()
            block()
        }
    }

    private suspend fun restore() {
        if (slot.value != null) return
        val credentials = if (provider != null) {
            ProvidedTokens(provider.user, deviceOf(provider.user), provider.token, transport)
        } else {
            store.read(SESSION_KEY)?.let { decodeOrNull(Grant.serializer(), it) }?.let { RefreshedTokens(it, store, transport) }
        }
        if (credentials == null) slot.value = Slot(null) else open(credentials)
    }

    private suspend fun deviceOf(user: String): String {
        val folder = store.folder(user)
        return folder.read(DEVICE_KEY)?.takeIf(deviceId::matches) ?: randomId().also { folder.write(DEVICE_KEY, it) }
    }

    private suspend fun open(credentials: Credentials) {
        val session = Session(credentials, store.folder(credentials.user), transport, scope)
        try {
            session.outbox.restore()
        } catch (e: StoreException) {
            session.job.cancel()
            throw e
        }
        latest = session
        slot.value = Slot(session)
        scope.launch { retireOnceRejected(session) }
    }

    private suspend fun retireOnceRejected(session: Session) {
        session.job.join()
        if (session.signedOut == null) return // the client is closing, and the session stays valid
        lock.withLock {
            try {
                if (slot.value?.session === session) retire(session, "the session has ended; sign in again")
            } catch (_: StoreException) {
                // The session is still stored, so the server rejects it again at the next start, which repeats this.
            }
        }
    }

    /** Deletes what the user could read, but keeps their outbox for their next sign-in. */
    private suspend fun retire(session: Session, reason: String) {
        stop(session, reason)
        session.cache.clear()
        store.delete(SESSION_KEY)
    }

    private suspend fun stop(session: Session, reason: String) {
        session.end(SignedOutException(reason))
        slot.value = Slot(null)
        session.job.join()
    }

    private fun revoke(session: Session) = scope.async { session.credentials.revoke() }
}
