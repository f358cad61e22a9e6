package io.covey.cluster.replication;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastException;
import io.covey.cluster.transfer.NamedPayloads;
import io.covey.grid.GridMember;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Fetches large payloads from other members. Thread-safe. */
final class PayloadPeers implements NamedPayloads.PayloadSource {
    /** A partition's thread waits this long for one chunk. */
    private static final long CHUNK_SECONDS_MAX = 10;

    private final Supplier<@Nullable GridMember> member;

    /** @param member returns this member, or null before it has joined */
    PayloadPeers(Supplier<@Nullable GridMember> member) {
        this.member = member;
    }

    @Override
    public String self() {
        return joined().original().getCluster().getLocalMember().getAddress().toString();
    }

    @Override
    public byte[] fetch(String name, String digest, int offset) {
        return start(name, digest, offset).get();
    }

    @Override
    public Supplier<byte[]> start(String name, String digest, int offset) {
        GridMember here = joined();
        Member sender = here.original().getCluster().getMembers().stream()
                .filter(each -> each.getAddress().toString().equals(name))
                .findAny()
                .orElseThrow(() ->
                        new HazelcastException("bucket migration failed: the sender left the cluster; member=" + name));
        Future<Object> response = here.invokeOnce(sender.getAddress(), new PayloadQuery(digest, offset));
        return () -> await(response, name);
    }

    private byte[] await(Future<Object> response, String name) {
        try {
            return (byte[]) joined().toObject(response.get(CHUNK_SECONDS_MAX, TimeUnit.SECONDS));
        } catch (ExecutionException | TimeoutException failure) {
            throw new HazelcastException("a payload could not be fetched; member=" + name, failure);
        } catch (InterruptedException ending) {
            Thread.currentThread().interrupt();
            throw new HazelcastException("interrupted while fetching a payload; member=" + name, ending);
        }
    }

    private GridMember joined() {
        GridMember known = member.get();
        if (known == null) {
            throw new HazelcastException("this member has not joined yet");
        }
        return known;
    }
}
