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

        /** Ranges of bytes that the device never gets, although later syncs succeed. */
        private final List<int[]> lost = new ArrayList<>();

        /** The bytes on the device, without the lost ones. */
        private byte[] onDevice() {
            byte[] left = bytes.clone();
            for (int[] range : lost) {
                Arrays.fill(left, Math.min(range[0], left.length), Math.min(range[1], left.length), (byte) 0);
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
            copy.synced = copy.onDevice();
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
        durableNames.forEach((name, file) -> {
            File copy = new File();
            copy.bytes = file.synced;
            if (file.bytes.length > file.synced.length) {
                int length = file.synced.length + random.nextInt(file.bytes.length - file.synced.length + 1);
                copy.bytes = Arrays.copyOf(file.bytes, length);
                for (int at = file.synced.length; at < length; at += 512) {
                    if (random.nextBoolean()) {
                        Arrays.fill(copy.bytes, at, Math.min(length, at + 512), (byte) 0);
                    }
                }
            }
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

    private synchronized void append(File file, byte[] bytes, int offset, int length) throws IOException {
        checkWritable();
        int reached = (int) Math.min(length, Math.min(bytesUntilCrash, bytesUntilFull));
        int at = file.bytes.length;
        file.bytes = Arrays.copyOf(file.bytes, at + reached);
        System.arraycopy(bytes, offset, file.bytes, at, reached);
        written += reached;
        if (reached == bytesUntilCrash && reached < length) {
            crashed = true;
            throw new IOException("the process ends in the middle of a write");
        }
        bytesUntilCrash -= bytesUntilCrash == Long.MAX_VALUE ? 0 : reached;
        bytesUntilFull -= bytesUntilFull == Long.MAX_VALUE ? 0 : reached;
        if (reached < length) {
            throw new IOException("No space left on device");
        }
    }

    /** Counts bytes of a chunk database towards a crash and a full disk. */
    void charge(int bytes) throws IOException {
        append(new File(), new byte[bytes], 0, bytes);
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
            file.lost.add(new int[] {file.synced.length, file.bytes.length});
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
            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                append(file, bytes, offset, length);
            }

            @Override
            public void truncate(long size) throws IOException {
                synchronized (MemoryDisk.this) {
                    check();
                    givenBack(file.bytes.length - size);
                    file.bytes = Arrays.copyOf(file.bytes, (int) size);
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
