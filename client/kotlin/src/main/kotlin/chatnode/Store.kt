package chatnode

import kotlinx.coroutines.currentCoroutineContext
import kotlinx.coroutines.ensureActive
import java.util.concurrent.ConcurrentHashMap

/**
 * Keeps the session, the outbox and the latest items of views across restarts.
 *
 * The client calls it concurrently, and never on the main thread. Only one client may use a store at a time.
 */
public interface Store {
    /** Returns null if the key does not exist. */
    public suspend fun read(key: String): String?

    /** Replaces the value atomically, and returns once it is durable. */
    public suspend fun write(key: String, value: String)

    /** Does nothing if the key does not exist. */
    public suspend fun delete(key: String)

    public suspend fun keys(): List<String>
}

/** A store that forgets everything when the process ends. */
public class MemoryStore : Store {
    private val values: MutableMap<String, String> = ConcurrentHashMap()

    override suspend fun read(key: String): String? = values[key]

    override suspend fun write(key: String, value: String) {
        values[key] = value
    }

    override suspend fun delete(key: String) {
        values.remove(key)
    }

    override suspend fun keys(): List<String> = ArrayList(values.keys)
}

/** The keys of the application's store that have a prefix. It reports every failure as a [StoreException]. */
internal class Folder(private val store: Store, private val prefix: String = "") {
    /** A user ID contains no slash, so one user's folder is never inside another's. */
    fun folder(name: String) = Folder(store, "$prefix$name/")

    suspend fun read(key: String): String? = guarded("read $prefix$key") { store.read(prefix + key) }

    suspend fun write(key: String, value: String) = guarded("write $prefix$key") { store.write(prefix + key, value) }

    suspend fun delete(key: String) = guarded("delete $prefix$key") { store.delete(prefix + key) }

    suspend fun keys(): List<String> = guarded("list its keys") { store.keys() }.filter { it.startsWith(prefix) }.map { it.removePrefix(prefix) }

    suspend fun clear() = keys().forEach { delete(it) }

    private suspend fun <T> guarded(action: String, block: suspend () -> T): T = try {
        block()
    } catch (e: Exception) {
        currentCoroutineContext().ensureActive()
        throw StoreException("the store could not $action: $e", e)
    }
}
