package chatnode

import kotlinx.serialization.json.Json
import java.io.File
import kotlin.test.Test
import kotlin.test.assertEquals

class AddressTest {
    @Test
    fun `no scheme means HTTPS, except on loopback`() {
        val file = File(System.getenv("CHATNODE_ADDRESS_VECTORS") ?: "../testdata/addresses.json")
        val vectors = Json.decodeFromString<List<Map<String, String>>>(file.readText())
        for (vector in vectors) {
            assertEquals(vector["base"], parseAddress(vector.getValue("address")).toString().removeSuffix("/"))
        }
    }
}
