package io.covey.it.cluster;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.covey.it.ExternalTools;
import io.covey.it.Waiting;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;

/** Captures the loopback traffic of a test's own TCP ports with tcpdump, which needs root or CAP_NET_RAW. */
final class PacketCapture implements AutoCloseable {
    private static final int FILE_HEADER_BYTES = 24;
    private static final int RECORD_HEADER_BYTES = 16;

    /** The offset of the TCP header, after the Ethernet and IPv4 headers. */
    private static final int TCP_OFFSET = 34;

    private final List<Integer> ports;
    private final Path file;
    private final Path log;
    private final DatagramSocket marker = new DatagramSocket(0, InetAddress.getLoopbackAddress());
    private final Process tcpdump;

    PacketCapture(List<Integer> ports, Path directory) throws IOException, InterruptedException {
        this.ports = ports;
        this.file = Files.createTempFile(directory, "capture", ".pcap");
        this.log = Files.createTempFile(directory, "capture", ".log");
        String filter = ports.stream().map(port -> "tcp port " + port).collect(Collectors.joining(" or "))
                + " or udp port " + marker.getLocalPort();
        tcpdump = new ProcessBuilder("tcpdump", "-i", "lo", "-n", "-p", "-U", "-B", "65536", "-w", "-", filter)
                .redirectOutput(file.toFile())
                .redirectError(log.toFile())
                .start();
        Waiting.until("tcpdump listens", () -> !tcpdump.isAlive() || read(log).contains("listening on"));
        ExternalTools.missing(tcpdump.isAlive() ? null : "tcpdump cannot capture: " + read(log));
    }

    /** Waits until all earlier packets are in the file, by sending a datagram and waiting for that. */
    void flush() throws IOException, InterruptedException {
        String mark = UUID.randomUUID().toString();
        marker.send(new DatagramPacket(mark.getBytes(ISO_8859_1), mark.length(), marker.getLocalSocketAddress()));
        Waiting.until("tcpdump has written all packets", () -> read(file).contains(mark));
    }

    long bytes() throws IOException {
        return Files.size(file);
    }

    /** Returns the captured ports that sent or received a packet with this text. */
    Set<Integer> portsCarrying(String text) throws IOException {
        ByteBuffer in = ByteBuffer.wrap(Files.readAllBytes(file)).order(ByteOrder.nativeOrder());
        Set<Integer> found = new TreeSet<>();
        in.position(FILE_HEADER_BYTES);
        while (in.remaining() >= RECORD_HEADER_BYTES) {
            int length = in.getInt(in.position() + 2 * Integer.BYTES);
            if (in.position(in.position() + RECORD_HEADER_BYTES).remaining() < length) {
                break; // tcpdump is still writing this packet
            }
            byte[] packet = new byte[length];
            in.get(packet);
            if (new String(packet, ISO_8859_1).contains(text)) {
                found.add((int) ByteBuffer.wrap(packet).getChar(TCP_OFFSET));
                found.add((int) ByteBuffer.wrap(packet).getChar(TCP_OFFSET + Character.BYTES));
            }
        }
        found.retainAll(ports);
        return found;
    }

    private static String read(Path path) {
        try {
            return Files.readString(path, ISO_8859_1);
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    @Override
    public void close() {
        marker.close();
        tcpdump.destroy();
    }
}
