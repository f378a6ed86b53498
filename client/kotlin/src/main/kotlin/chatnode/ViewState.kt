package chatnode

/** What a view shows at one moment. */
public data class ViewState<out T : LiveItem>(
    /** In ascending order of position, so the newest message or the most recently active conversation is the last. */
    val items: List<T> = emptyList(),
    /** Whether [LiveView.loadOlder] can find more. */
    val hasOlder: Boolean = false,
    /** The user's messages that follow [items]. It is empty for the conversation list. */
    val unsent: List<UnsentMessage> = emptyList(),
    /** Display names by user ID. */
    val names: Map<String, String> = emptyMap(),
    /** The other members' read receipts by user ID. */
    val receipts: Map<String, Receipt> = emptyMap(),
    /** The IDs of the users who are typing. */
    val typing: List<String> = emptyList(),
    /** True until there are items from the store or the server, or the view has ended. */
    val loading: Boolean = true,
    val connected: Boolean = false,
    /** Why the last attempt to connect has failed. The view keeps trying. */
    val connectionError: ChatException? = null,
    /** Why the view has stopped for good. It then has no items. */
    val ended: ChatException? = null,
) {
    /** Returns a user's display name, or else their ID. */
    public fun nameOf(user: String): String = names[user].orEmpty().ifEmpty { user }
}

/** When retention removes this message, or this row's last message. */
internal val LiveItem.expiry: Long?
    get() = when (this) {
        is Message -> expires
        is Conversation -> row.last?.expires
        else -> null
    }?.takeIf { it > 0 }

/** Applies retention without the server, which an offline view does not hear from. */
internal fun LiveItem.withoutExpired(now: Long): LiveItem? = when {
    (expiry ?: Long.MAX_VALUE) > now -> this
    this is Conversation -> copy(row = row.copy(last = null))
    else -> null
}
