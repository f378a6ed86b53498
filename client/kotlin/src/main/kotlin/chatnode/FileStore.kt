package chatnode

import kotlinx.coroutines.sync.Mutex
import kotlinx.coroutines.sync.withLock
import kotlinx.coroutines.withContext
import java.io.File
import java.io.IOException
import java.net.URLDecoder
import java.nio.channels.FileChannel
import java.nio.file.Files
import java.nio.file.NoSuchFileException
import java.nio.file.StandardCopyOption

private const val VALUE_SUFFIX = ".value"
private const val TEMPORARY_SUFFIX = ".new"

/** Most file systems allow 255 bytes. A longer name continues in a subdirectory. */
private const val NAME_LENGTH_MAX = 200

private val plainCharacter = Regex("[a-z0-9-]")
private val ownFileName = Regex("((?:[a-z0-9-]|%[0-9a-f]{2})*+)\\.(?:value|new)")

/** A store with one file for each key, which only the operating system's user can read. It creates the directory when it first writes. */
public class FileStore(private val directory: File) : Store {
    private val lock = Mutex()

    override suspend fun read(key: String): String? = exclusively {
        try {
            Files.readAllBytes(fileOf(key, VALUE_SUFFIX).toPath()).decodeToString()
        } catch (_: NoSuchFileException) {
            null
        }
    }

    override suspend fun write(key: String, value: String): Unit = exclusively {
        val temporary = fileOf(key, TEMPORARY_SUFFIX)
        if (directory.mkdirs()) makePrivate(directory)
        Files.createDirectories(temporary.parentFile.toPath())
        temporary.outputStream().use {
            makePrivate(temporary)
            it.write(value.encodeToByteArray())
            it.fd.sync()
        }
        Files.move(temporary.toPath(), fileOf(key, VALUE_SUFFIX).toPath(), StandardCopyOption.ATOMIC_MOVE)
        syncDirectory(temporary.parentFile)
    }

    override suspend fun delete(key: String): Unit = exclusively {
        Files.deleteIfExists(fileOf(key, TEMPORARY_SUFFIX).toPath())
        Files.deleteIfExists(fileOf(key, VALUE_SUFFIX).toPath())
    }

    /** Includes the key of a write that a crash has interrupted, so that signing out deletes its temporary file too. */
    override suspend fun keys(): List<String> = exclusively {
        val names = directory.walk().onFail { _, e -> throw e }.filter { it.isFile }.map { it.toRelativeString(directory).replace(File.separator, "") }
        names.mapNotNull { ownFileName.matchEntire(it) }.map { URLDecoder.decode(it.groupValues[1], "UTF-8") }.distinct().toList()
    }

    private suspend fun <T> exclusively(block: () -> T): T = lock.withLock { withContext(blockingIo) { block() } }

    /** Escapes capitals too, because some file systems ignore case. */
    private fun fileOf(key: String, suffix: String): File {
        val escaped = key.encodeToByteArray().joinToString("") { byte ->
            byte.toInt().toChar().toString().takeIf(plainCharacter::matches) ?: "%${byte.toHexString()}"
        }
        return File(directory, escaped.chunked(NAME_LENGTH_MAX).joinToString(File.separator) + suffix)
    }

    private fun makePrivate(file: File) {
        file.setReadable(false, false)
        file.setReadable(true, true)
        file.setExecutable(false, false)
        file.setExecutable(file.isDirectory, true)
    }

    private fun syncDirectory(parent: File) {
        try {
            FileChannel.open(parent.toPath()).use { it.force(true) }
        } catch (_: IOException) {
            // Windows cannot open a directory. The file itself is complete, so the write has succeeded.
        }
    }
}
