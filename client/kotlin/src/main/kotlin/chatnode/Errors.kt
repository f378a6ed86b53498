package chatnode

/** A failure of the client. Base error handling on the subclass or on [code], because the message can change. */
public sealed class ChatException(
    /** The server's error code, or `unavailable`, `store` or `canceled`. */
    public val code: String,
    message: String,
    cause: Throwable? = null,
) : Exception(message, cause)

/** The request was rejected. */
public class RejectedException(public val problem: Problem) : ChatException(problem.code, "${problem.code}: ${problem.detail.ifEmpty { problem.title }}") {
    /** The HTTP status. */
    public val status: Int get() = problem.status.toInt()

    /** The specific cause, such as `second_factor_required`, or an empty string. */
    public val reason: String get() = problem.reason
}

/** No node has answered. A write may still have been applied. */
public class UnreachableException(message: String, cause: Throwable? = null) : ChatException("unavailable", message, cause)

/** No user is signed in, or their session has ended. */
public class SignedOutException(message: String, cause: Throwable? = null) : ChatException("unauthenticated", message, cause)

/** The [Store] has failed. */
public class StoreException(message: String, cause: Throwable? = null) : ChatException("store", message, cause)

/** The client has been closed. */
public class ClosedException : ChatException("canceled", "the client is closed; create a new one")

/** The statuses below 500 after which the same request can succeed. */
private val temporaryStatuses = setOf(408, 429, 499)

internal val ChatException.isTemporary: Boolean
    get() = when (this) {
        is RejectedException -> status >= 500 || status in temporaryStatuses
        is UnreachableException, is StoreException -> true
        is SignedOutException, is ClosedException -> false
    }

/** A wrong base URL says nothing about a message, a view or a session, so those wait for another node or a corrected URL. */
internal val ChatException.isMisaddressed: Boolean get() = this is RejectedException && reason == "unknown_route"

internal val ChatException.needsNewToken: Boolean get() = this is RejectedException && status == 401

/** Describes a rejection that the client decides itself, in the terms that the server would use. */
internal fun localProblem(status: Long, code: String, detail: String) =
    Problem(code = code, status = status, title = detail, type = "urn:chatnode:error:$code", detail = detail)
