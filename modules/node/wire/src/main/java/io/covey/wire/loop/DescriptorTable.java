package io.covey.wire.loop;

import io.netty.channel.SingleThreadEventLoop;
import io.netty.channel.SingleThreadIoEventLoop;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.util.collection.IntObjectMap;
import java.lang.reflect.Field;
import java.util.AbstractMap;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An array-based replacement for the map from file descriptor to channel in Netty's epoll transport. Netty's map uses
 * linear probing, and each removal scans to the next free slot. With one event loop the descriptors are consecutive, so
 * when 100,000 clients disconnect together the scans take ten seconds, which is longer than the node's lease.
 */
final class DescriptorTable<V> extends AbstractMap<Integer, V> implements IntObjectMap<V> {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.wire.DescriptorTable");
    private static final int FIRST_CAPACITY = 1_024;

    private @Nullable Object[] values = new @Nullable Object[FIRST_CAPACITY];
    private int size;

    /**
     * Replaces Netty's map in the given event loop. Does nothing for the NIO transport. Call this on the loop's thread.
     */
    static void install(SingleThreadEventLoop loop) {
        try {
            Object handler = handlerOf(loop);
            if (handler instanceof EpollIoHandler) {
                Field field = tableField();
                DescriptorTable<Object> table = new DescriptorTable<>();
                table.putAll((IntObjectMap<?>) field.get(handler));
                field.set(handler, table);
            }
        } catch (ReflectiveOperationException | RuntimeException otherNetty) {
            LOG.warn("cannot replace Netty's descriptor map; mass disconnects may stall the event loop", otherNetty);
        }
    }

    /** Returns the descriptor map of an event loop, or null for the NIO transport. */
    static @Nullable Object of(SingleThreadEventLoop loop) throws ReflectiveOperationException {
        Object handler = handlerOf(loop);
        return handler instanceof EpollIoHandler ? tableField().get(handler) : null;
    }

    private static Object handlerOf(SingleThreadEventLoop loop) throws ReflectiveOperationException {
        Field field = SingleThreadIoEventLoop.class.getDeclaredField("ioHandler");
        field.setAccessible(true);
        return field.get(loop);
    }

    private static Field tableField() throws ReflectiveOperationException {
        Field field = EpollIoHandler.class.getDeclaredField("registrations");
        field.setAccessible(true);
        return field;
    }

    @Override
    @SuppressWarnings("unchecked") // put() stores only values of type V
    public @Nullable V get(int descriptor) {
        return descriptor >= 0 && descriptor < values.length ? (V) values[descriptor] : null;
    }

    @Override
    public @Nullable V put(int descriptor, V value) {
        if (descriptor >= values.length) {
            values = Arrays.copyOf(values, Math.max(descriptor + 1, 2 * values.length));
        }
        V before = get(descriptor);
        values[descriptor] = value;
        size += before == null ? 1 : 0;
        return before;
    }

    @Override
    public @Nullable V remove(int descriptor) {
        V before = get(descriptor);
        if (before != null) {
            values[descriptor] = null;
            size--;
        }
        return before;
    }

    @Override
    public boolean containsKey(int descriptor) {
        return get(descriptor) != null;
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return key instanceof Integer descriptor ? get(descriptor.intValue()) : null;
    }

    @Override
    public @Nullable V put(Integer descriptor, V value) {
        return put(descriptor.intValue(), value);
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        return key instanceof Integer descriptor ? remove(descriptor.intValue()) : null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public int size() {
        return size;
    }

    /** Returns a copy of the entries, ordered by descriptor. */
    @Override
    public Set<Entry<Integer, V>> entrySet() {
        Map<Integer, V> copy = new LinkedHashMap<>();
        for (int descriptor = 0; descriptor < values.length; descriptor++) {
            V value = get(descriptor);
            if (value != null) {
                copy.put(descriptor, value);
            }
        }
        return copy.entrySet();
    }

    @Override
    public Iterable<PrimitiveEntry<V>> entries() {
        List<PrimitiveEntry<V>> entries = new ArrayList<>(size);
        entrySet().forEach(entry -> entries.add(new TableEntry(entry.getKey())));
        return entries;
    }

    private final class TableEntry implements PrimitiveEntry<V> {
        private final int descriptor;

        TableEntry(int descriptor) {
            this.descriptor = descriptor;
        }

        @Override
        public int key() {
            return descriptor;
        }

        @Override
        public @Nullable V value() {
            return get(descriptor);
        }

        @Override
        public void setValue(V value) {
            put(descriptor, value);
        }
    }
}
