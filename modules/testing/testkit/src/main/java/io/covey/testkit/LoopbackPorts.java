package io.covey.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Allocates loopback ports for the nodes that tests start. A node binds its ports seconds after the test chose them,
 * and again after a restart, so no other process may take them in between. Each JVM therefore reserves a block of ports
 * with a file lock, which other builds on the machine respect. All ports are below the ephemeral port range.
 *
 * <p>Thread-safe.
 */
public final class LoopbackPorts {
    private static final int BLOCKS_BEGIN = 20_800;
    private static final int BLOCK_PORTS = 200;
    private static final int BLOCKS = 26;

    private static final LoopbackPorts OF_THIS_JVM = new LoopbackPorts();

    private final int begin;
    private int next;

    /** The lock on this JVM's block. The operating system releases it when the JVM exits. */
    @SuppressWarnings({"unused", "FieldCanBeLocal"})
    private final FileLock lock;

    private LoopbackPorts() {
        try {
            Path directory = Files.createDirectories(Path.of(
                    System.getProperty("java.io.tmpdir"), "covey-test-ports-" + System.getProperty("user.name")));
            // Start at an arbitrary block, because a node left over from an exited JVM may still use the first one.
            int first = (int) (ProcessHandle.current().pid() % BLOCKS);
            int block = first;
            FileLock taken = null;
            for (int tries = 0; taken == null; tries++) {
                if (tries == BLOCKS) {
                    throw new IllegalStateException(
                            "all " + BLOCKS + " blocks of ports for tests are in use; see " + directory);
                }
                block = (first + tries) % BLOCKS;
                taken = tryLock(directory, block);
            }
            lock = taken;
            begin = BLOCKS_BEGIN + block * BLOCK_PORTS;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static FileLock tryLock(Path directory, int block) throws IOException {
        FileChannel file = FileChannel.open(
                directory.resolve(Integer.toString(block)), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        FileLock lock = file.tryLock();
        if (lock == null) {
            file.close();
        }
        return lock;
    }

    /**
     * Returns unused ports. The block is used round-robin, so a port is reused as late as possible.
     *
     * @param count the number of ports, at most the block size (200)
     * @throws IllegalStateException if this JVM's block has too few free ports
     */
    public static int[] free(int count) {
        return OF_THIS_JVM.take(count);
    }

    /** Returns unused ports for several nodes, one row per node. */
    public static int[][] free(int nodes, int portsEach) {
        int[] all = free(nodes * portsEach);
        int[][] ports = new int[nodes][];
        for (int node = 0; node < nodes; node++) {
            ports[node] = Arrays.copyOfRange(all, node * portsEach, (node + 1) * portsEach);
        }
        return ports;
    }

    private synchronized int[] take(int count) {
        int[] ports = new int[count];
        int found = 0;
        for (int tried = 0; found < count; tried++) {
            if (tried == BLOCK_PORTS) {
                throw new IllegalStateException("fewer than " + count + " ports from " + begin + " to "
                        + (begin + BLOCK_PORTS - 1) + " are free");
            }
            int port = begin + next;
            next = (next + 1) % BLOCK_PORTS;
            if (isFree(port)) {
                ports[found++] = port;
            }
        }
        return ports;
    }

    /** Returns whether nothing is listening on a port, which may belong to any block. */
    public static boolean isFree(int port) {
        try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return socket.isBound();
        } catch (BindException taken) {
            return false;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
