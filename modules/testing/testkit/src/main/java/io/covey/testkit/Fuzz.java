package io.covey.testkit;

import com.sun.management.ThreadMXBean;
import java.io.ByteArrayOutputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * A mutation fuzzer for parsers. The parser must accept or reject each input within bounded CPU time and memory. Inputs
 * have consecutive seeds: set {@code covey.fuzz.seed} and {@code covey.fuzz.mutants=1} to replay one input.
 */
public final class Fuzz {
    private static final long SEED = Long.getLong("covey.fuzz.seed", 4_217_660_913L);
    private static final int MUTANTS = Integer.getInteger("covey.fuzz.mutants", 3_000);

    /** The CPU limit per input. It is far above what the slowest input needs, even before JIT compilation. */
    private static final long CPU_NANOS_MAX = TimeUnit.SECONDS.toNanos(2);

    /** A multiplier that scrambles consecutive seeds, for which Random's first values would be nearly equal. */
    private static final long SPREAD = 0x9E3779B97F4A7C15L;

    private static final int NOISE_BYTES_MAX = 200;
    private static final int PIECE_BYTES_MAX = 40;

    /** One input in this many is random bytes, and one in this many repeats a piece of the sample many times. */
    private static final int RARE_ONE_IN = 50;

    /** The minimum number of inputs for which the acceptance rate is meaningful. */
    private static final int SIGNIFICANT_MUTANTS = 1_000;

    /** The parser under test. */
    public interface Parser {
        /** Returns whether the parser accepts the input. An exception counts as a bug. */
        boolean takes(byte[] input) throws Exception;
    }

    private final List<byte[]> samples;
    private final List<byte[]> dictionary;
    private final int bytesMax;
    private final long allocatedMax;
    private final ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();

    /**
     * @param samples valid inputs
     * @param dictionary a dictionary of tokens that are meaningful to the parser
     * @param bytesMax the maximum input length
     * @param allocatedMax the maximum bytes that the parser may allocate per input
     */
    public Fuzz(List<byte[]> samples, List<String> dictionary, int bytesMax, long allocatedMax) {
        this.samples = List.copyOf(samples);
        this.dictionary = dictionary.stream()
                .map(text -> text.getBytes(StandardCharsets.UTF_8))
                .toList();
        this.bytesMax = bytesMax;
        this.allocatedMax = allocatedMax;
    }

    /**
     * Runs all inputs, and throws an error with the seed of the first that fails. Also throws if the parser accepts or
     * rejects nearly all inputs, because the mutations then do not cover its code.
     */
    public void run(Parser parser) {
        int taken = 0;
        for (int i = 0; i < MUTANTS; i++) {
            byte[] input = input(new Random((SEED + i) * SPREAD));
            try {
                if (takes(parser, input)) {
                    taken++;
                }
            } catch (Exception | Error defect) {
                throw new AssertionError(
                        "covey.fuzz.seed=" + (SEED + i) + ", " + input.length + " bytes: " + shown(input), defect);
            }
        }
        if (MUTANTS >= SIGNIFICANT_MUTANTS
                && (taken < MUTANTS / RARE_ONE_IN || taken > MUTANTS - MUTANTS / RARE_ONE_IN)) {
            throw new AssertionError("the parser accepted " + taken + " of " + MUTANTS
                    + " inputs; expected a mix of accepted and rejected");
        }
    }

    private boolean takes(Parser parser, byte[] input) throws Exception {
        long thread = Thread.currentThread().threadId();
        long allocated = threads.getThreadAllocatedBytes(thread);
        long cpuNanos = threads.getCurrentThreadCpuTime();
        boolean taken = parser.takes(input);
        cpuNanos = threads.getCurrentThreadCpuTime() - cpuNanos;
        allocated = threads.getThreadAllocatedBytes(thread) - allocated;
        if (cpuNanos > CPU_NANOS_MAX || allocated > allocatedMax) {
            throw new AssertionError("the parser exceeded its CPU or allocation limit: "
                    + TimeUnit.NANOSECONDS.toMillis(cpuNanos) + " ms and " + allocated + " bytes");
        }
        return taken;
    }

    private static String shown(byte[] input) {
        String text = new String(input, 0, Math.min(input.length, 1_000), StandardCharsets.ISO_8859_1);
        return text.replaceAll("\\p{Cntrl}", "?");
    }

    private byte[] input(Random random) {
        if (random.nextInt(RARE_ONE_IN) == 0) {
            byte[] noise = new byte[random.nextInt(NOISE_BYTES_MAX)];
            random.nextBytes(noise);
            return noise;
        }
        byte[] bytes = samples.get(random.nextInt(samples.size())).clone();
        for (int i = random.nextInt(4); i >= 0; i--) {
            bytes = mutate(bytes, random);
        }
        if (random.nextInt(RARE_ONE_IN) == 0) {
            byte[] piece = piece(bytes, random);
            int times = piece.length == 0 ? 0 : random.nextInt(bytesMax / piece.length);
            byte[] many = new byte[times * piece.length];
            for (int i = 0; i < many.length; i++) {
                many[i] = piece[i % piece.length];
            }
            bytes = inserted(bytes, random.nextInt(bytes.length + 1), many);
        }
        return bytes.length > bytesMax ? Arrays.copyOf(bytes, bytesMax) : bytes;
    }

    private byte[] mutate(byte[] bytes, Random random) {
        int at = random.nextInt(bytes.length + 1);
        boolean empty = at == bytes.length;
        return switch (empty ? 5 : random.nextInt(8)) {
            case 0 -> {
                bytes[at] ^= (byte) (1 << random.nextInt(8));
                yield bytes;
            }
            case 1 -> {
                bytes[at] = (byte) random.nextInt(256);
                yield bytes;
            }
            case 2 -> { // removes a piece
                int end = Math.min(bytes.length, at + 1 + random.nextInt(PIECE_BYTES_MAX));
                byte[] less = Arrays.copyOf(bytes, bytes.length - (end - at));
                System.arraycopy(bytes, end, less, at, bytes.length - end);
                yield less;
            }
            case 3 -> inserted(bytes, at, piece(bytes, random));
            case 4 -> inserted(bytes, at, piece(samples.get(random.nextInt(samples.size())), random));
            default -> inserted(bytes, at, dictionary.get(random.nextInt(dictionary.size())));
        };
    }

    private static byte[] piece(byte[] bytes, Random random) {
        int from = random.nextInt(bytes.length + 1);
        return Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + random.nextInt(PIECE_BYTES_MAX)));
    }

    private static byte[] inserted(byte[] bytes, int at, byte[] piece) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(bytes.length + piece.length);
        out.write(bytes, 0, at);
        out.writeBytes(piece);
        out.write(bytes, at, bytes.length - at);
        return out.toByteArray();
    }
}
