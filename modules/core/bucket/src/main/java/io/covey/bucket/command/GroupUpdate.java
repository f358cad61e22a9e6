package io.covey.bucket.command;

import io.covey.bucket.model.GroupDeclaration;
import io.covey.bucket.model.GroupLayout;
import io.covey.bucket.model.GroupSize;
import io.covey.bucket.model.QueueName;
import io.covey.bucket.model.SharedPolicy;
import io.covey.bucket.model.UnknownFormatException;
import io.covey.bucket.rewind.HistoryShare;
import io.covey.bucket.rewind.HistoryStatus;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.ListCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A notification between the home of a spread group and one of its parts. A later one replaces an earlier one. */
public sealed interface GroupUpdate {
    /** Returns the part that receives or sends the notification. */
    QueueName part();

    /** Returns the queue whose bucket receives the notification. */
    default QueueName target() {
        return part();
    }

    void write(ByteWriter out);

    /**
     * Creates or changes a part.
     *
     * @param open whether it may deliver, because the home queue has no older messages of its keys
     * @param others what the group's other queues use of its limits
     * @param declaration null unless the group is declared
     */
    record Configure(
            QueueName part,
            GroupLayout layout,
            SharedPolicy policy,
            boolean open,
            GroupSize others,
            @Nullable GroupDeclaration declaration,
            HistoryShare history)
            implements GroupUpdate {
        /** Configures a part of a group without a history. */
        public Configure(
                QueueName part,
                GroupLayout layout,
                SharedPolicy policy,
                boolean open,
                GroupSize others,
                @Nullable GroupDeclaration declaration) {
            this(part, layout, policy, open, others, declaration, HistoryShare.NONE);
        }

        /** Configures a part of a group that is not declared. */
        public Configure(QueueName part, GroupLayout layout, SharedPolicy policy, boolean open, GroupSize others) {
            this(part, layout, policy, open, others, null);
        }

        @Override
        public void write(ByteWriter out) {
            boolean hasHistory = !history.equals(HistoryShare.NONE);
            part.write(out.u8(declaration == null ? 1 : hasHistory ? 7 : 5));
            layout.write(out);
            policy.write(out);
            others.write(out.bool(open));
            if (declaration != null) {
                GroupDeclaration.write(declaration, out);
            }
            if (hasHistory) {
                history.write(out);
            }
        }
    }

    /**
     * Deletes a part.
     *
     * @param keepsMessages whether its messages first become dead letters
     */
    record Delete(QueueName part, boolean keepsMessages) implements GroupUpdate {
        public Delete(QueueName part) {
            this(part, false);
        }

        @Override
        public void write(ByteWriter out) {
            part.write(out.u8(keepsMessages ? 6 : 2));
        }
    }

    /** Reports the contents of a part to the group's home. */
    record Size(QueueName part, GroupLayout layout, GroupSize size, HistoryStatus history) implements GroupUpdate {
        /** Reports a part without a history. */
        public Size(QueueName part, GroupLayout layout, GroupSize size) {
            this(part, layout, size, HistoryStatus.NONE);
        }

        @Override
        public QueueName target() {
            return QueueName.ofGroup(part.name(), QueueName.HOME);
        }

        @Override
        public void write(ByteWriter out) {
            boolean hasHistory = !history.equals(HistoryStatus.NONE);
            part.write(out.u8(hasHistory ? 8 : 3));
            layout.write(out);
            size.write(out);
            if (hasHistory) {
                history.write(out);
            }
        }
    }

    /** Unlocks the keys of ended sessions, after the home queue has delivered the messages that they returned. */
    record Unlock(QueueName part, List<EndedSession> sessions) implements GroupUpdate {
        @Override
        public void write(ByteWriter out) {
            part.write(out.u8(4));
            ListCodec.write(sessions, EndedSession::write, out);
        }
    }

    /** The session of a former member. */
    record EndedSession(String clientId, long incarnation) {
        private static final int OVERHEAD_BYTES = 64;

        /** Returns the estimated memory use. */
        public long bytes() {
            return OVERHEAD_BYTES + 2L * clientId.length();
        }

        public static void write(ByteWriter out, EndedSession session) {
            out.string(session.clientId).varLong(session.incarnation);
        }

        public static EndedSession read(ByteReader in) {
            return new EndedSession(in.string(), in.varLong());
        }
    }

    static GroupUpdate read(ByteReader in) {
        int tag = in.u8();
        return switch (tag) {
            case 1, 5, 7 ->
                new Configure(
                        QueueName.read(in),
                        GroupLayout.read(in),
                        SharedPolicy.read(in),
                        in.bool(),
                        GroupSize.read(in),
                        tag == 1 ? null : GroupDeclaration.read(in),
                        tag == 7 ? HistoryShare.read(in) : HistoryShare.NONE);
            case 2, 6 -> new Delete(QueueName.read(in), tag == 6);
            case 3, 8 ->
                new Size(
                        QueueName.read(in),
                        GroupLayout.read(in),
                        GroupSize.read(in),
                        tag == 8 ? HistoryStatus.read(in) : HistoryStatus.NONE);
            case 4 -> new Unlock(QueueName.read(in), ListCodec.read(in, EndedSession::read));
            default -> throw new UnknownFormatException("a group update", tag, 8);
        };
    }
}
