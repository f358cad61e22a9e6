package io.covey.broker;

import io.covey.bucket.Origin;
import io.covey.bucket.QuotaReason;
import io.covey.bucket.Result;
import io.covey.protocol.Message;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One message on its way to all its receivers. Takes the results of the commands that it sends to buckets, and tells its owner. Owned by the shard's
 * loop.
 *
 * <table><caption>Life</caption>
 * <tr><td>numbering</td><td>the publisher's bucket gives it a number (QoS 2 of a persistent session only)</td></tr>
 * <tr><td>retaining</td><td>the topic's bucket stores it (RETAIN only)</td></tr>
 * <tr><td>spread</td><td>every bucket with a matching session gets an append</td></tr>
 * <tr><td>finished</td><td>every bucket has confirmed its append</td></tr></table>
 */
final class Publication implements Consumer<Result>, QueuedPacket {
    final Owner owner;
    final Message message;
    /** The publisher's client id, for No Local. */
    final String publisher;
    /** How its owner knows it: the token of the connection, or the number of the outbox entry. */
    final long token;
    /** The Packet Identifier of a publish that the publisher's bucket numbers, else 0. */
    final int packetId;

    final long startedMicros;
    /** The number by which buckets recognise a repeat; null for a publish that never comes again. */
    @Nullable
    Origin origin;

    /** The next one with this topic that waits in the same line; kept by {@link PipelinedRetainedWrites} alone. */
    @Nullable
    Publication nextOfTopic;

    /** Whether the publisher's bucket had numbered this QoS 2 publish before. */
    boolean resent;

    boolean numbering;
    boolean retaining;
    boolean retained;
    /** Whether nobody gets the message, because it has come back by a ring of bridges. */
    boolean returned;
    /** How many appends are not confirmed yet. */
    int outstanding;
    /** How many sessions and shards want the message. */
    int matched;
    /** Whether it also went to other shards. */
    boolean channelled;
    /** Which limit made a bucket refuse the message; null when none did. */
    @Nullable
    QuotaReason refused;

    /** Hears how the publication gets on. Every result that it is given is confirmed. */
    interface Owner {
        /** The publisher's bucket has given the message a number. */
        void numbered(Publication publication, Result.Numbered number);

        /** The topic's bucket has stored the retained message, or refused it. */
        void retained(Publication publication);

        /** A bucket has queued the message. */
        void appended(Publication publication, Result.Appended appended);

        /** All buckets have confirmed the message. */
        void finished(Publication publication);

        /** The publisher's session belongs to another connection now. */
        void fenced(Publication publication);
    }

    Publication(
            Owner owner,
            Message message,
            String publisher,
            long token,
            int packetId,
            @Nullable Origin origin,
            long startedMicros) {
        this.owner = owner;
        this.message = message;
        this.publisher = publisher;
        this.token = token;
        this.packetId = packetId;
        this.origin = origin;
        this.startedMicros = startedMicros;
    }

    /** Whether the topic's bucket must store the message before anyone receives it. */
    boolean awaitsRetaining() {
        return message.retain() && !retained && !returned;
    }

    @Override
    public void accept(Result result) {
        if (result instanceof Result.Appended appended) {
            matched += appended.matched();
            refused = refused == null ? appended.refused() : refused;
            owner.appended(this, appended);
            outstanding--;
            if (outstanding == 0) {
                owner.finished(this);
            }
        } else if (result instanceof Result.RetainedStored stored) {
            retaining = false;
            retained = true;
            refused = stored.refused();
            owner.retained(this);
        } else if (result instanceof Result.Numbered number) {
            numbering = false;
            owner.numbered(this, number);
        } else if (result instanceof Result.Fenced) {
            owner.fenced(this);
        } else {
            throw new IllegalStateException("no answer to a publish: " + result);
        }
    }
}
