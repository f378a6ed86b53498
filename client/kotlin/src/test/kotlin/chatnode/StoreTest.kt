package chatnode

import org.junit.jupiter.api.io.TempDir
import java.io.File
import java.nio.file.Files
import java.nio.file.attribute.PosixFilePermission
import kotlin.test.Test
import kotlin.test.assertEquals
import kotlin.test.assertFalse
import kotlin.test.assertNotNull
import kotlin.test.assertNull

class StoreTest {
    @Test
    fun `a file store keeps any key private and inside its directory`(@TempDir parent: File) = runTest {
        val directory = File(parent, "store")
        val keys = listOf("../../x", "Ann/a", "ann/a", "a+b c%", "чай", "K".repeat(300), "a".repeat(200), "a".repeat(201))
        assertEquals(emptyList(), FileStore(directory).keys())
        keys.forEach { FileStore(directory).write(it, "value of $it") }
        File(directory, "notes.txt").writeText("not ours")

        val store = FileStore(directory)
        assertEquals(keys.sorted(), store.keys().sorted())
        keys.forEach { assertEquals("value of $it", store.read(it)) }
        assertEquals(listOf(directory), parent.listFiles().orEmpty().toList())
        for (file in directory.walk().filter { it == directory || it.extension == "value" }) {
            assertFalse(PosixFilePermission.OTHERS_READ in Files.getPosixFilePermissions(file.toPath()), "$file")
        }
    }

    @Test
    fun `clearing a folder removes an interrupted write, and nothing of a user with a similar ID`(@TempDir directory: File) = runTest {
        val store = FileStore(directory)
        store.write("anna/list", "kept")
        File(directory, "ann%2flist.new").writeText("half a secret")
        assertNull(store.read("ann/list"))

        Folder(store).folder("ann").clear()
        assertEquals(listOf("anna%2flist.value"), directory.list().orEmpty().toList())
    }

    @Test
    fun `the cache keeps the list and the latest timelines, and ignores a corrupt one`() = runTest {
        val store = MemoryStore()
        val cache = ViewCache(Folder(store))
        val copy = event(listOf(message(1)), reset = true)
        cache.save(ViewAddress(), copy, opened = true)
        repeat(500) { cache.save(ViewAddress("c$it"), copy, opened = true) }

        assertEquals(52, store.keys().size)
        assertNotNull(cache.load(ViewAddress()))
        assertEquals(copy, cache.load(ViewAddress("c450")))
        assertNull(cache.load(ViewAddress("c449")))
        store.write("list", "[3]")
        assertNull(cache.load(ViewAddress()))
    }
}
