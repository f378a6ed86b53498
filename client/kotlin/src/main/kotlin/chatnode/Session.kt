package chatnode

import kotlinx.coroutines.CancellationException
import kotlinx.coroutines.CompletableDeferred
import kotlinx.coroutines.CoroutineScope
import kotlinx.coroutines.Deferred
import kotlinx.coroutines.NonCancellable
import kotlinx.coroutines.SupervisorJob
import kotlinx.coroutines.async
import kotlinx.coroutines.cancelAndJoin
import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import kotlinx.coroutines.job
import kotlinx.coroutines.withContext
import kotlinx.coroutines.withTimeoutOrNull
import okhttp3.Response

/**
 * Everything that the client does for one signed-in user.
 *
 * All of that work runs in [scope]. Once [job] is complete, nothing sends the user's token or writes to their folder.
 */
internal class Session(val credentials: Credentials, val folder: Folder, val transport: Transport, parent: CoroutineScope) {
    val job = SupervisorJob(parent.coroutineContext.job)
    val scope = CoroutineScope(job + blockingIo)
    val outbox = Outbox(this, folder.folder("outbox"))
    val cache = ViewCache(folder.folder("views"))

    @Volatile var signedOut: SignedOutException? = null
        private set

    /** The current token, or the renewal that all requests share. Guarded by `this`. */
    private var renewal: Deferred<Access>? = credentials.latest?.let { CompletableDeferred(it) }

    fun end(reason: SignedOutException) {
        signedOut = reason
        job.cancel()
    }

    /** Runs a caller's work in the session's scope. It is canceled with the caller, and fails with a [ChatException] if the session ends first. */
    suspend fun <T> perform(block: suspend CoroutineScope.() -> T): T {
        val work = scope.async(block = block)
        try {
            return work.await()
        } catch (e: CancellationException) {
            currentCoroutineContext().ensureActive()
            throw if (job.isActive) e else signedOut ?: ClosedException()
        } finally {
            withContext(NonCancellable) { work.cancelAndJoin() }
        }
    }

    /** Makes an ordinary call, with retries. */
    suspend fun <T> call(request: Request, read: (Response) -> T): T = perform { transport.retrying { attempt(request, read) } }

    suspend fun <T> attempt(request: Request, read: (Response) -> T): T = authorized { transport.exchange(request, it, read) }

    /** Runs [block] with the current token, and once more with a new one if the server rejects it. */
    suspend fun <T> authorized(block: suspend (Access) -> T): T = try {
        withToken(block)
    } catch (e: RejectedException) {
        if (e.needsNewToken) withToken(block) else throw e
    }

    private suspend fun <T> withToken(block: suspend (Access) -> T): T {
        val used = synchronized(this) { renewal?.takeUnless { it.isCancelled } ?: scope.async { renew() }.also { renewal = it } }
        val access = withTimeoutOrNull(silenceMax) { used.await() } ?: throw UnreachableException("the token could not be renewed in time")
        try {
            return block(access)
        } catch (e: RejectedException) {
            synchronized(this) { if (e.needsNewToken && renewal === used) renewal = null }
            throw e
        }
    }

    private suspend fun renew(): Access = try {
        credentials.renew()
    } catch (e: SignedOutException) {
        end(e)
        throw CancellationException("the session has ended", e)
    }
}
