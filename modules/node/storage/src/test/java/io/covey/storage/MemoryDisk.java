package io.covey.storage;

import io.covey.storage.disk.Disk;
import io.covey.storage.disk.DiskActivity;
import io.covey.storage.rocksdb.ChunkDatabases;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/** A directory in memory that distinguishes written data from synced data. Tests can order faults. */
public final class MemoryDisk implements Disk {
    private static final int SECTOR_BYTES = 512;

    private final Map<String, File> names = new TreeMap<>();
    private Map<String, File> durableNames = new TreeMap<>();
    public final MemoryDatabases databases = new MemoryDatabases(this);
    private long bytesUntilCrash = Long.MAX_VALUE;
    private long bytesUntilFull = Long.MAX_VALUE;
    private boolean crashed;
    private volatile boolean readOnly;
    private volatile boolean syncFails;
    private volatile boolean outOfDescriptors;
    private volatile Runnable onSync = () -> {};
    private volatile Runnable onUsable = () -> {};
    private final DiskActivity activity = new DiskActivity();
    private long written;
    private String boot = "first";
    private int syncsToFail;
    private String syncFailure = "";
    private Cache cacheAfterFailure = Cache.KEPT;

    private static final class File {
        private byte[] bytes = {};
        private byte[] synced = {};

        /** The content after the last {@link Output#writeAhead}, which the device may get before it is overwritten. */
        private byte[] ahead = {};

        /** Ranges of bytes that the device never gets, although later syncs succeed. */
        private final List<int[]> lost = new ArrayList<>();

        /** The bytes on the device. A lost range keeps its earlier content. */
        private byte[] onDevice() {
            byte[] left = bytes.clone();
            byte[] earlier = Arrays.copyOf(synced, left.length);
            for (int[] range : lost) {
                int from = Math.min(range[0], left.length);
                System.arraycopy(earlier, from, left, from, Math.min(range[1], left.length) - from);
            }
            return left;
        }

        /** Returns the offset of the first byte that was written since the last sync. */
        private int firstUnsynced() {
            int first = Arrays.mismatch(synced, bytes);
            return first < 0 ? bytes.length : first;
        }

        /** Returns the file after a power loss. Its size and each of its sectors reach the device independently. */
        private byte[] afterPowerLoss(Random random) {
            int length =
                    Math.min(synced.length, bytes.length) + random.nextInt(Math.abs(bytes.length - synced.length) + 1);
            byte[] left = Arrays.copyOf(synced, length);
            byte[] latest = onDevice();
            int end = Math.min(length, latest.length);
            for (int at = firstUnsynced() / SECTOR_BYTES * SECTOR_BYTES; at < end; at += SECTOR_BYTES) {
                int sector = Math.min(SECTOR_BYTES, end - at);
                int fresh = Math.max(at, synced.length);
                if (fresh < Math.min(at + sector, ahead.length) && random.nextBoolean()) {
                    System.arraycopy(ahead, fresh, left, fresh, Math.min(at + sector, ahead.length) - fresh);
                }
                int cut = random.nextInt(sector);
                switch (random.nextInt(6)) {
                    case 0, 1 -> {} // never written
                    case 2 -> System.arraycopy(latest, at, left, at, cut);
                    case 3 -> System.arraycopy(latest, at + cut, left, at + cut, sector - cut);
                    default -> System.arraycopy(latest, at, left, at, sector);
                }
            }
            return left;
        }
    }

    /** What the system's cache has after a failed sync, which depends on the file system. */
    public enum Cache {
        KEPT,
        DROPPED
    }

    /** Lets the next syncs fail as on Linux: the data is lost, and the next sync of the same file succeeds. */
    public synchronized void failSyncs(int count, String reason, Cache cache) {
        syncsToFail = count;
        syncFailure = reason;
        cacheAfterFailure = cache;
    }

    /** How many syncs will still fail. */
    public synchronized int syncsToFail() {
        return syncsToFail;
    }

    /** Lets the process crash after it has written this many more bytes. */
    public synchronized void crashAfter(long bytes) {
        bytesUntilCrash = bytes;
    }

    /** Sets the free space. */
    public synchronized void room(long bytes) {
        bytesUntilFull = bytes;
    }

    public void readOnly(boolean now) {
        readOnly = now;
    }

    /** Sets whether opening a file fails for want of file descriptors. */
    public void outOfDescriptors(boolean now) {
        outOfDescriptors = now;
    }

    public void syncFails(boolean now) {
        syncFails = now;
    }

    /** Sets a task that runs before each sync, to make the device slow. */
    public void onSync(Runnable task) {
        onSync = task;
    }

    /** Sets a task that runs whenever the free space is asked for. */
    public void onUsable(Runnable task) {
        onUsable = task;
    }

    public synchronized boolean hasCrashed() {
        return crashed;
    }

    public synchronized long written() {
        return written;
    }

    /** The files that the next process finds after this one was killed. */
    public synchronized MemoryDisk afterKill() {
        MemoryDisk next = new MemoryDisk();
        next.boot = boot;
        databases.copyTo(next.databases);
        names.forEach((name, file) -> {
            File copy = new File();
            copy.bytes = file.bytes.clone();
            copy.lost.addAll(file.lost);
            copy.synced = file.onDevice();
            next.names.put(name, copy);
        });
        next.durableNames = new TreeMap<>(next.names);
        return next;
    }

    /** The files after a loss of power. Data that was not synced may be there, missing or replaced by other bytes. */
    public synchronized MemoryDisk afterPowerLoss(Random random) {
        MemoryDisk next = new MemoryDisk();
        next.boot = boot + "'";
        databases.copyTo(next.databases);
        Map<String, File> found = new TreeMap<>(durableNames);
        names.forEach((name, file) -> {
            if (LogFormat.base(name) >= 0 && random.nextBoolean()) {
                found.putIfAbsent(name, file); // a new segment may outlive the end of the previous one
            }
        });
        found.forEach((name, file) -> {
            File copy = new File();
            copy.bytes = file.afterPowerLoss(random);
            copy.synced = copy.bytes.clone();
            next.names.put(name, copy);
        });
        next.durableNames = new TreeMap<>(next.names);
        return next;
    }

    /** Puts the files of the next process in place of these. Later writes of this process have no effect. */
    public synchronized void replaceBy(MemoryDisk next) {
        names.clear();
        names.putAll(next.names);
        durableNames = new TreeMap<>(next.durableNames);
        syncFails = false;
    }

    public synchronized void flipBit(String name, int at) {
        names.get(name).bytes[at] ^= 0x10;
    }

    public synchronized void put(String name, byte[] bytes) {
        File file = new File();
        file.bytes = bytes;
        file.synced = bytes;
        names.put(name, file);
    }

    private void check() throws IOException {
        if (crashed) {
            throw new IOException("the process has ended");
        }
    }

    private void checkWritable() throws IOException {
        check();
        if (readOnly) {
            throw new IOException("Read-only file system");
        }
    }

    private synchronized void write(File file, int at, byte[] bytes, int offset, int length) throws IOException {
        checkWritable();
        int allocated = file.bytes.length - at;
        int fitting = (int) Math.min(length, allocated + Math.min(length, bytesUntilFull));
        int reached = (int) Math.min(fitting, bytesUntilCrash);
        file.bytes = Arrays.copyOf(file.bytes, Math.max(file.bytes.length, at + reached));
        System.arraycopy(bytes, offset, file.bytes, at, reached);
        written += reached;
        if (reached == bytesUntilCrash && reached < length) {
            crashed = true;
            throw new IOException("the process ends in the middle of a write");
        }
        bytesUntilCrash -= bytesUntilCrash == Long.MAX_VALUE ? 0 : reached;
        bytesUntilFull -= bytesUntilFull == Long.MAX_VALUE ? 0 : Math.max(0, reached - allocated);
        if (reached < length) {
            throw new IOException("No space left on device");
        }
    }

    /** Counts bytes of a chunk database towards a crash and a full disk. */
    void charge(int bytes) throws IOException {
        write(new File(), 0, new byte[bytes], 0, bytes);
    }

    @Override
    public DiskActivity activity() {
        return activity;
    }

    @Override
    public ChunkDatabases chunkDatabases() {
        return databases;
    }

    private void givenBack(File replaced) {
        givenBack(replaced == null ? 0 : replaced.bytes.length);
    }

    private void givenBack(long bytes) {
        bytesUntilFull += bytesUntilFull == Long.MAX_VALUE ? 0 : bytes;
    }

    private synchronized void sync(File file) throws IOException {
        check();
        if (syncFails) {
            throw new IOException("Input/output error");
        }
        if (syncsToFail > 0) {
            syncsToFail--;
            file.lost.add(new int[] {file.firstUnsynced(), file.bytes.length});
            if (cacheAfterFailure == Cache.DROPPED) {
                file.bytes = file.onDevice();
            }
            throw new IOException(syncFailure);
        }
        file.synced = file.onDevice();
    }

    @Override
    public synchronized Output create(String name) throws IOException {
        checkWritable();
        if (outOfDescriptors) {
            throw new FileNotFoundException(name + " (Too many open files)");
        }
        File file = new File();
        givenBack(names.put(name, file));
        return append(name);
    }

    @Override
    public synchronized Output append(String name) throws IOException {
        checkWritable();
        File file = file(name);
        return new Output() {
            private int position = file.bytes.length;

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                MemoryDisk.this.write(file, position, bytes, offset, length);
                position += length;
            }

            @Override
            public void writeAhead(long fileOffset, byte[] bytes, int length) throws IOException {
                synchronized (MemoryDisk.this) {
                    MemoryDisk.this.write(file, (int) fileOffset, bytes, 0, length);
                    file.ahead = file.bytes;
                }
            }

            @Override
            public void truncate(long size) throws IOException {
                synchronized (MemoryDisk.this) {
                    check();
                    givenBack(file.bytes.length - size);
                    file.bytes = Arrays.copyOf(file.bytes, (int) size);
                    position = (int) size;
                }
            }

            @Override
            public void force() throws IOException {
                onSync.run();
                sync(file);
            }

            @Override
            public void close() {}
        };
    }

    private File file(String name) throws IOException {
        check();
        File file = names.get(name);
        if (file == null) {
            throw new FileNotFoundException(name);
        }
        return file;
    }

    @Override
    public void force(String name) throws IOException {
        onSync.run();
        synchronized (this) {
            File file = names.get(name);
            if (file != null) {
                sync(file);
            }
        }
    }

    @Override
    public synchronized byte[] read(String name) throws IOException {
        return file(name).bytes.clone();
    }

    @Override
    public synchronized long size(String name) throws IOException {
        return file(name).bytes.length;
    }

    @Override
    public synchronized List<String> list() throws IOException {
        check();
        return List.copyOf(names.keySet());
    }

    @Override
    public synchronized void rename(String from, String to) throws IOException {
        checkWritable();
        File file = file(from);
        File before = names.put(to, file);
        givenBack(before == file ? null : before);
        names.remove(from);
    }

    @Override
    public synchronized void truncate(String name, long size) throws IOException {
        checkWritable();
        file(name).bytes = Arrays.copyOf(file(name).bytes, (int) size);
        sync(file(name));
    }

    @Override
    public synchronized void delete(String name) throws IOException {
        checkWritable();
        File file = names.remove(name);
        givenBack(file);
    }

    @Override
    public synchronized void forceDirectory() throws IOException {
        check();
        durableNames = new TreeMap<>(names);
    }

    /** Restarts the machine without losing any data. */
    public void reboot() {
        boot += "'";
    }

    @Override
    public String bootId() {
        return boot;
    }

    @Override
    public long usableBytes() {
        onUsable.run();
        synchronized (this) {
            return bytesUntilFull;
        }
    }

    public synchronized Map<String, Integer> sizes() {
        Map<String, Integer> sizes = new TreeMap<>();
        names.forEach((name, file) -> sizes.put(name, file.bytes.length));
        return sizes;
    }

    public synchronized long totalBytes() {
        return names.values().stream().mapToLong(file -> file.bytes.length).sum();
    }

    @Override
    public void close() {}

    @Override
    public String toString() {
        return "memory";
    }

    @Override
    public Path path() {
        throw new UnsupportedOperationException("this disk is in memory");
    }
}
