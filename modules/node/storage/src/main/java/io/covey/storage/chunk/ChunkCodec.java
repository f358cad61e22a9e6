package io.covey.storage.chunk;

import io.covey.bucket.chunk.Chunk;
import io.covey.bucket.chunk.ChunkRange;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import io.covey.storage.LogFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/** Encodes a list of chunks for another node or a backup file: the body's length, its CRC32C, and the body. */
public final class ChunkCodec {
    static final int HEADER_BYTES = 2 * Integer.BYTES;

    /** An upper bound on the encoded size of a chunk without its bytes. */
    private static final int OVERHEAD_BYTES = 48;

    private ChunkCodec() {}

    public static byte[] encode(List<Chunk> chunks) {
        int capacity = chunks.stream()
                .mapToInt(chunk -> OVERHEAD_BYTES + chunk.bytes().length)
                .sum();
        ByteWriter out = new ByteWriter(capacity + OVERHEAD_BYTES).i32(0).i32(0);
        ListCodec.write(chunks, ChunkCodec::write, out);
        byte[] bytes = out.toByteArray();
        int length = bytes.length - HEADER_BYTES;
        ByteBuffer.wrap(bytes).putInt(length).putInt(LogFormat.crc(bytes, HEADER_BYTES, length));
        return bytes;
    }

    private static void write(ByteWriter out, Chunk chunk) {
        chunk.range().write(out);
        out.blob(chunk.bytes());
    }

    /** @throws IOException if the bytes fail their checksum */
    public static List<Chunk> decode(byte[] bytes) throws IOException {
        int length = bytes.length - HEADER_BYTES;
        ByteBuffer header = ByteBuffer.wrap(bytes);
        if (length < 1 || header.getInt() != length || header.getInt() != LogFormat.crc(bytes, HEADER_BYTES, length)) {
            throw new IOException("received chunks that fail their checksum");
        }
        return decodeBody(new ByteReader(bytes, HEADER_BYTES, length));
    }

    public static List<Chunk> decodeBody(ByteReader body) {
        return ListCodec.read(body, in -> new Chunk(ChunkRange.read(in), in.blob()));
    }
}
