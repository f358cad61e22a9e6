package io.covey.bridge.retained;

import io.covey.bridge.runtime.BridgeLog;
import io.covey.bridge.runtime.Digests;
import io.covey.broker.retained.RetainedMessages;
import io.covey.control.EventLoop;
import io.covey.protocol.ByteReader;
import io.covey.protocol.ByteWriter;
import io.covey.protocol.Message;
import io.covey.protocol.Properties;
import io.covey.protocol.QoS;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * What a bridge knows about the retained messages that both sides had when they were last equal. It is stored in retained
 * messages below {@code $bridge/<name>/}, so another node continues with it. Owned by the event loop.
 *
 * <p>Each topic has the digest of its message and evidence of how the bridge knows that the remote broker had it. Evidence
 * is tied to a random number for the remote session, so a new session invalidates all of it in one write.
 */
public final class SyncState {
    /** The maximum number of chunks written per call of {@link #flush}. */
    private static final int STORED_PARTS_MAX = 16;

    private static final int VERIFIED_MAX = 5_000;
    private static final int VERIFY_ATTEMPTS_MAX = 3;
    private static final int UNCONFIRMED_TOPICS_MAX = 100_000;
    private static final int UNCONFIRMED_PER_TOPIC_MAX = 32;
    private static final long READ_BIT = 1;

    private final String prefix;
    private final RetainedMessages store;
    private final EventLoop loop;
    private final BridgeLog log;
    private final List<Map<String, Entry>> parts = new ArrayList<>();
    private final BitSet changed = new BitSet(Digests.PARTS);

    /** Incoming messages that have not been read back from this cluster yet, by local topic. */
    private final Map<String, Unverified> unverified = new LinkedHashMap<>();

    /** Digests that were sent and not confirmed, oldest first, by local topic. The remote broker may have any of them. */
    private final Map<String, List<Long>> unconfirmed = new HashMap<>();

    /**
     * Digests that a SUBSCRIBE since the last comparison may have brought, by local topic. The remote session keeps those
     * messages across connections, so they can arrive after newer values were acknowledged.
     */
    private final Map<String, Set<Long>> resendable = new HashMap<>();

    /** The format of earlier releases, which has neither topics nor evidence; null if there is none. */
    private @Nullable Digests legacy;

    private final List<String> legacyTopics = new ArrayList<>();
    private long session;
    private int verifying;
    private int nextPart;
    private int storedEarly;

    /** How the bridge knows that the remote broker had a message in its current session. */
    enum Evidence {
        NONE,
        /** The remote broker has acknowledged it. It may still have discarded it, or hide it from the bridge. */
        SENT,
        READ
    }

    private record Entry(long digest, long evidence) {}

    private record Unverified(Entry entry, int attempts) {}

    public SyncState(String bridge, RetainedMessages store, EventLoop loop, BridgeLog log) {
        prefix = "$bridge/" + bridge + "/";
        this.store = store;
        this.loop = loop;
        this.log = log;
        for (int i = 0; i < Digests.PARTS; i++) {
            parts.add(new HashMap<>(0));
        }
    }

    /** Reads what this or another node has stored. */
    public void load(Runnable done) {
        session = loop.uniqueLong();
        store.read(prefix + "#", this::load, done);
    }

    private void load(Message stored) {
        String name = stored.topic().substring(prefix.length());
        ByteReader in = new ByteReader(stored.payload());
        try {
            if (name.equals("remote-session")) {
                session = in.i64();
            } else if (name.startsWith("retained/")) {
                while (in.remaining() > 0) {
                    String topic = in.string();
                    part(topic).put(topic, new Entry(in.i64(), in.i64()));
                }
            } else if (name.startsWith("synchronised/")) {
                legacy = legacy == null ? new Digests() : legacy;
                legacy.decode(stored.payload());
                legacyTopics.add(name);
            }
        } catch (IllegalArgumentException | IndexOutOfBoundsException malformed) {
            log.warn(
                    "bridge ignores malformed reconciliation state",
                    1,
                    () -> "topic=" + BridgeLog.printable(stored.topic()) + "; a client may have published to it");
        }
    }

    // The remote session.

    /**
     * Removes the stored session number before a CONNECT is sent. If this node dies before it has seen the CONNACK, the
     * next one cannot know whether that CONNECT began a new session, and must assume so.
     */
    public void beforeConnect(Runnable done) {
        write("remote-session", new byte[0], done);
    }

    /** Stores the session number, which is new unless the remote session is certainly the same as before. */
    public void afterConnect(boolean sameSession) {
        session = sameSession ? session : loop.uniqueLong();
        write("remote-session", new ByteWriter(Long.BYTES).i64(session).toByteArray(), () -> {});
    }

    private long evidence(String remoteTopic) {
        return (session ^ Digests.key(remoteTopic)) << 1;
    }

    // Topics.

    private Map<String, Entry> part(String topic) {
        return parts.get(Digests.part(Digests.key(topic)));
    }

    /** Returns the digest of the message that both sides last had, or {@link Digests#NONE}. */
    long digest(String topic) {
        Entry entry = part(topic).get(topic);
        return entry == null ? Digests.NONE : entry.digest;
    }

    /** Like {@link #digest}, but falls back to what an earlier release has stored. That must not justify a deletion. */
    long digestOrLegacy(String topic) {
        long digest = digest(topic);
        return digest == Digests.NONE && legacy != null ? legacy.get(topic) : digest;
    }

    Evidence evidence(String topic, String remoteTopic) {
        Entry entry = part(topic).get(topic);
        if (entry == null || (entry.evidence & ~READ_BIT) != evidence(remoteTopic)) {
            return Evidence.NONE;
        }
        return (entry.evidence & READ_BIT) == 0 ? Evidence.SENT : Evidence.READ;
    }

    List<String> topics() {
        return parts.stream().flatMap(part -> part.keySet().stream()).toList();
    }

    /** Notes a message of this cluster that is on the wire. */
    void sending(String topic, long digest) {
        if (unconfirmed.size() < UNCONFIRMED_TOPICS_MAX) {
            List<Long> digests = unconfirmed.computeIfAbsent(topic, first -> new ArrayList<>(1));
            digests.add(digest);
            if (digests.size() > UNCONFIRMED_PER_TOPIC_MAX) {
                digests.remove(0);
            }
        }
    }

    /** Returns whether the bridge itself may have put this message at the remote broker; that is no remote change. */
    boolean isUnconfirmed(String topic, long digest) {
        return unconfirmed.getOrDefault(topic, List.of()).contains(digest);
    }

    /** Notes which digests the remote broker may have had at this connection's SUBSCRIBE, before the topic changes. */
    void expectResend(String topic) {
        if (resendable.size() < UNCONFIRMED_TOPICS_MAX || resendable.containsKey(topic)) {
            Set<Long> digests = resendable.computeIfAbsent(topic, first -> new LinkedHashSet<>(2));
            digests.addAll(unconfirmed.getOrDefault(topic, List.of()));
            digests.add(digest(topic));
            while (digests.size() > 2 * UNCONFIRMED_PER_TOPIC_MAX) {
                digests.remove(digests.iterator().next());
            }
        }
    }

    boolean mayBeResent(String topic, long digest) {
        return resendable.getOrDefault(topic, Set.of()).contains(digest);
    }

    /** Notes that the remote session has delivered its backlog. */
    void caughtUp() {
        resendable.clear();
    }

    /** Notes that the remote broker has accepted a message of this cluster. */
    void sent(String topic, String remoteTopic, long digest) {
        unconfirmed.computeIfPresent(topic, (same, digests) -> {
            digests.subList(0, digests.lastIndexOf(digest) + 1).clear();
            return digests.isEmpty() ? null : digests;
        });
        put(topic, new Entry(digest, evidence(remoteTopic)));
    }

    /** Notes that the bridge has read the same message on both sides. */
    void equal(String topic, String remoteTopic, long digest) {
        unconfirmed.remove(topic);
        put(topic, new Entry(digest, evidence(remoteTopic) | READ_BIT));
    }

    /**
     * Notes a message of the remote broker that is being published here. It counts once it has been read back: if this
     * cluster failed to store it, its absence would otherwise look like a deletion.
     */
    void received(String topic, String remoteTopic, long digest) {
        resendable.remove(topic); // the remote session delivers in order

        unverified.put(topic, new Unverified(new Entry(digest, evidence(remoteTopic) | READ_BIT), 0));
    }

    boolean isUnverified(String topic) {
        return unverified.containsKey(topic);
    }

    void forget(String topic) {
        put(topic, new Entry(Digests.NONE, 0));
    }

    private void put(String topic, Entry entry) {
        int part = Digests.part(Digests.key(topic));
        Map<String, Entry> entries = parts.get(part);
        boolean differs =
                entry.digest == Digests.NONE ? entries.remove(topic) != null : !entry.equals(entries.put(topic, entry));
        if (differs) {
            changed.set(part);
        }
    }

    /** Deletes the state of earlier releases, after a reconciliation has replaced it. */
    void dropLegacy() {
        legacy = null;
        legacyTopics.forEach(name -> write(name, new byte[0], () -> {}));
        legacyTopics.clear();
    }

    // Storing.

    /** Reads incoming messages back and stores changed parts; to be called regularly. */
    public void flush() {
        storedEarly = 0;
        if (verifying == 0) {
            List<Map.Entry<String, Unverified>> due = unverified.entrySet().stream()
                    .limit(VERIFIED_MAX)
                    .map(each -> Map.entry(each.getKey(), each.getValue()))
                    .toList();
            verifying = due.size();
            due.forEach(each -> verify(each.getKey(), each.getValue()));
        }
        storeChanged();
    }

    private void verify(String topic, Unverified expected) {
        store.readOne(topic, message -> {
            if (unverified.remove(topic, expected)) {
                if (Digests.of(message) == expected.entry.digest) {
                    put(topic, expected.entry);
                } else if (expected.attempts + 1 < VERIFY_ATTEMPTS_MAX) {
                    unverified.put(topic, new Unverified(expected.entry, expected.attempts + 1));
                }
            }
            if (--verifying == 0) {
                storeChanged();
            }
        });
    }

    private void storeChanged() {
        for (int i = 0; i < STORED_PARTS_MAX && !changed.isEmpty(); i++) {
            int part = changed.nextSetBit(nextPart) < 0 ? changed.nextSetBit(0) : changed.nextSetBit(nextPart);
            nextPart = part + 1;
            storePart(part);
        }
    }

    /** Stores a topic's entry ahead of the next {@link #flush}. Beyond a few parts per flush, it waits for that. */
    void storeEarly(String topic) {
        int part = Digests.part(Digests.key(topic));
        if (changed.get(part) && storedEarly < STORED_PARTS_MAX) {
            storedEarly++;
            storePart(part);
        }
    }

    private void storePart(int part) {
        changed.clear(part);
        ByteWriter out = new ByteWriter(1 << 10);
        parts.get(part)
                .forEach((topic, entry) -> out.string(topic).i64(entry.digest).i64(entry.evidence));
        write("retained/" + part, out.toByteArray(), () -> {});
    }

    private void write(String name, byte[] payload, Runnable done) {
        store.store(retainedMessage(prefix + name, payload, loop.clusterMillis()), stored -> {
            if (!stored) {
                log.warn(
                        "bridge cannot store its reconciliation state",
                        1,
                        () -> "topic=" + prefix + name + "; raise the limits of retained messages or of memory");
            }
            done.run();
        });
    }

    /** Returns a retained QoS 1 message without properties; with an empty payload it is a deletion. */
    static Message retainedMessage(String topic, byte[] payload, long nowMillis) {
        return new Message(topic, payload, QoS.AT_LEAST_ONCE, true, Properties.EMPTY, nowMillis, Message.NEVER);
    }
}
