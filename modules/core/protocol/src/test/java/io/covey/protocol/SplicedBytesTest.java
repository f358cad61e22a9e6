package io.covey.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class SplicedBytesTest {
    private static final int LARGE = Message.LARGE_PAYLOAD_BYTES;
    private final Message first = message(LARGE, 1);
    private final Message second = message(2 * LARGE, 2);
    private final Message small = message(LARGE - 1, 3);
    private final List<Message> messages = List.of(first, small, first, second, small, first, second);

    private static Message message(int bytes, int fill) {
        byte[] payload = new byte[bytes];
        Arrays.fill(payload, (byte) fill);
        return new Message("t", payload, QoS.AT_LEAST_ONCE, false, Properties.EMPTY, 0, Message.NEVER);
    }

    private SplicedBytes encoded(PayloadReferences references) {
        SplicedBytes bytes = new SplicedBytes(16, references);
        messages.forEach(message -> message.write(bytes.writer()));
        return bytes;
    }

    @Test
    void withoutBackReferencesTheBytesEqualThoseOfAPlainWriter() {
        ByteWriter plain = new ByteWriter(16);
        messages.forEach(message -> message.write(plain));
        SplicedBytes spliced = encoded(null);

        assertThat(spliced.toByteArray()).isEqualTo(plain.toByteArray());
        assertThat(spliced.splicedBytes()).isEqualTo(7L * LARGE);

        SplicedBytes appended = new SplicedBytes(16);
        appended.writer().u8(9);
        appended.append(spliced);
        spliced.clear();
        assertThat(appended.toByteArray())
                .isEqualTo(new ByteWriter(16).u8(9).raw(plain.toByteArray()).toByteArray());
    }

    @Test
    void aSnapshotHasTheSameBytesWithoutCopyingMediumPayloads() {
        SplicedBytes snapshot = SplicedBytes.forSnapshot(16, new PayloadReferences());
        messages.forEach(message -> message.write(snapshot.writer()));
        SplicedBytes appended = new SplicedBytes(16);
        appended.append(snapshot);

        assertThat(List.of(snapshot, appended)).allSatisfy(bytes -> {
            assertThat(bytes.toByteArray())
                    .isEqualTo(encoded(new PayloadReferences()).toByteArray());
            assertThat(bytes.splicedBytes()).isEqualTo(3L * LARGE);
            assertThat(bytes.writer().size()).isLessThan(100);
        });
    }

    @Test
    void repeatsBecomeBackReferences() {
        SplicedBytes bytes = encoded(new PayloadReferences());

        assertThat(bytes.splicedBytes()).isEqualTo(3L * LARGE);
        ByteReader in = new ByteReader(bytes.toByteArray());
        for (Message expected : messages) {
            assertThat(Message.read(in).payload()).isEqualTo(expected.payload());
        }
        assertThat(in.remaining()).isZero();
    }

    @Test
    void aDanglingReferenceAndATruncatedPayloadAreRejected() {
        byte[] dangling = new ByteWriter(16).string("t").varInt(~0).toByteArray();
        byte[] truncated = new ByteWriter(16).string("t").varInt(LARGE).u8(0).toByteArray();

        assertThatThrownBy(() -> Message.read(new ByteReader(dangling))).isInstanceOf(IndexOutOfBoundsException.class);
        assertThatThrownBy(() -> Message.read(new ByteReader(truncated))).isInstanceOf(IndexOutOfBoundsException.class);
    }
}
