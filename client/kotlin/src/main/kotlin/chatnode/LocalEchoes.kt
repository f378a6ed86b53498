package chatnode

/** Bounds a view that stays paused while the outbox keeps sending. */
private const val ACKNOWLEDGED_MAX = 1_000

/** Decides which unsent messages a view shows: each until its own item arrives, without a gap and never twice. It is not thread-safe. */
internal class LocalEchoes(private val view: ViewAddress) {
    private var queued = emptyList<UnsentMessage>()

    /** The messages that have left the outbox, but that the view has not reached yet. */
    var acknowledged = emptyList<UnsentMessage>()
        private set

    fun update(messages: List<UnsentMessage>, justAcknowledged: UnsentMessage?) {
        queued = messages.filter { it.conv == view.conv }
        if (justAcknowledged != null && justAcknowledged.conv == view.conv) acknowledged = (acknowledged + justAcknowledged).takeLast(ACKNOWLEDGED_MAX)
    }

    fun forget(messages: List<UnsentMessage>) {
        acknowledged = acknowledged - messages.toSet()
    }

    /** Returns the messages to show after the view's items, which are in order. */
    fun after(items: List<LiveItem>): List<UnsentMessage> {
        val reached = items.lastOrNull()?.positionOrNull ?: 0
        acknowledged = acknowledged.filter { checkNotNull(it.ack).seq > reached }
        val messages = items.filterIsInstance<Message>()
        val arrived = messages.mapTo(HashSet()) { it.id }
        return (acknowledged + queued).filter { it.id !in arrived && belongs(it.message, messages) }.sortedBy { it.time }
    }

    private fun belongs(message: NewMessage, shown: List<Message>): Boolean {
        if (view.thread == null) {
            val isThreadClick = message.click != null && message.inline != true
            return message.only != "thread" && !isThreadClick
        }
        val target = message.target ?: return false
        return target == view.thread || shown.any { target == it.seq || target == it.thread }
    }
}
