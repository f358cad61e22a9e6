package io.covey.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Reads a file with direct I/O, which bypasses the page cache and therefore shows what the device has. */
public final class DirectInput extends InputStream {
    /** The size and alignment of a read. On ext4, a write to the same file waits for it. */
    private static final int READ_BYTES = 128 << 10;

    private final FileChannel channel;
    private final ByteBuffer buffer;
    private boolean ended;

    /** @param buffer from {@link #allocateBuffer}, and not used by another stream */
    public DirectInput(Path file, ByteBuffer buffer) throws IOException {
        this.channel = open(file);
        this.buffer = buffer.limit(0);
    }

    public static ByteBuffer allocateBuffer() {
        return ByteBuffer.allocateDirect(2 * READ_BYTES).alignedSlice(READ_BYTES);
    }

    /** Returns whether this file can be opened for direct I/O, which some file systems lack. */
    public static boolean isSupported(Path file) {
        try {
            open(file).close();
            return READ_BYTES % Files.getFileStore(file).getBlockSize() == 0;
        } catch (IOException | UnsupportedOperationException unsupported) {
            return false; // the caller's buffered read reports any other cause
        }
    }

    private static FileChannel open(Path file) throws IOException {
        return FileChannel.open(file, StandardOpenOption.READ, directOption());
    }

    /** Looks the option up by name, because the compiler has a warning for it that cannot be suppressed. */
    private static OpenOption directOption() {
        try {
            return (OpenOption) Class.forName("com.sun.nio.file.ExtendedOpenOption")
                    .getField("DIRECT")
                    .get(null);
        } catch (ReflectiveOperationException missing) {
            throw new UnsupportedOperationException("this runtime has no direct I/O", missing);
        }
    }

    private boolean fill() throws IOException {
        if (!buffer.hasRemaining() && !ended) {
            // After a short read, the position is not aligned any more.
            ended = channel.read(buffer.clear().limit(READ_BYTES)) < READ_BYTES;
            buffer.flip();
        }
        return buffer.hasRemaining();
    }

    @Override
    public int read() throws IOException {
        return fill() ? buffer.get() & 0xFF : -1;
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (length > 0 && !fill()) {
            return -1;
        }
        int count = Math.min(length, buffer.remaining());
        buffer.get(target, offset, count);
        return count;
    }

    @Override
    public void close() throws IOException {
        channel.close();
    }
}
