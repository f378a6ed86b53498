package chatnode

private const val ITEMS_KEPT = 1_000

/** Trimming discards a page that is being loaded, so it happens only once in this many new items. */
private const val TRIM_SLACK = 100

/** Null for the items that are not part of the list, such as names. */
internal val LiveItem.positionOrNull: Long?
    get() = when (this) {
        is TimelineItem -> position
        is Conversation -> position
        else -> null
    }

/** The client's copy of a view: steps 1 to 6 of the checklist in docs/guides/live-views.md. It is not thread-safe. */
internal class ViewCopy {
    private val byKey = HashMap<String, LiveItem>()

    /** The number of items that the application has asked for with older pages. */
    private var requested = 0

    var floor = 0L
        private set
    var cursor = ""
        private set

    /** Changes whenever a page that is being loaded may no longer fit. */
    var generation = 0
        private set

    val all: Collection<LiveItem> get() = byKey.values

    /** The items from the floor on, in order. */
    fun listed(): List<LiveItem> = all.filter { (it.positionOrNull ?: -1) >= floor }.sortedWith(compareBy({ it.positionOrNull }, { it.key }))

    fun apply(event: LiveEvent) {
        if (event.reset) {
            byKey.clear()
            floor = 0
            requested = 0
        }
        if (event.reset || event.drop.isNotEmpty()) generation++ // an older page could bring a dropped item back
        merge(event)
        if (event.floor > 0) removeBelow(event.floor)
        cursor = event.cursor

        val positions = all.mapNotNull { it.positionOrNull }
        val kept = ITEMS_KEPT + requested
        if (positions.size > kept + TRIM_SLACK) removeBelow(positions.sortedDescending()[kept - 1])
    }

    fun applyPage(page: LiveEvent) {
        merge(page)
        floor = page.floor
        requested += page.put.count { it.positionOrNull != null }
    }

    /** Returns the conversations that an event is about to delete, or in which it ends the user's membership. */
    fun conversationsLostBy(event: LiveEvent): List<String> {
        val deleted = event.drop.mapNotNull { byKey[it] as? Conversation }
        val left = event.put.filterIsInstance<Conversation>().filter { it.row.role == "none" }
        return (deleted + left).map { it.row.conv }
    }

    fun forgetTyping() {
        byKey.values.removeAll { it is Typing }
    }

    /** Returns an event that restores about the latest [count] items, with the floor and the cursor that match them. */
    fun latest(count: Int): LiveEvent {
        val listed = listed()
        val lowest = if (listed.size > count) checkNotNull(listed[listed.size - count].positionOrNull) else floor
        val items = listed.filter { checkNotNull(it.positionOrNull) >= lowest } + all.filterIsInstance<Receipt>()
        val named = items.flatMapTo(HashSet(), ::usersOf)
        return LiveEvent(cursor = cursor, drop = emptyList(), floor = lowest, put = items + all.filter { it is User && it.user in named }, reset = true)
    }

    private fun merge(event: LiveEvent) {
        for (item in event.put) {
            if (item != UnknownItem && item.version >= (byKey[item.key]?.version ?: 0)) byKey[item.key] = item
        }
        event.drop.forEach(byKey::remove)
    }

    private fun removeBelow(position: Long) {
        val removed = byKey.values.removeAll { (it.positionOrNull ?: position) < position }
        if (removed || position > floor) generation++
        floor = maxOf(floor, position)
    }

    private fun usersOf(item: LiveItem): List<String> = when (item) {
        is Message -> item.mentions + item.sender
        is SystemMessage -> item.changes.map { it.user } + item.sender
        is Conversation -> item.row.others + listOfNotNull(item.peer, item.row.last?.sender)
        is Receipt -> listOf(item.user)
        else -> emptyList()
    }
}
