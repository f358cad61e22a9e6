package io.covey.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;

/**
 * A wall clock that a test sets while a process runs: a small library in front of the system's adds the seconds of a file to real time, and leaves
 * the monotonic clock alone. Wants a C compiler.
 */
final class ShiftedClock {
    private static final String LIBRARY = """
            #define _GNU_SOURCE
            #include <dlfcn.h>
            #include <fcntl.h>
            #include <stdint.h>
            #include <stdlib.h>
            #include <sys/mman.h>
            #include <sys/time.h>
            #include <time.h>

            static const volatile int64_t *seconds;

            __attribute__((constructor)) static void open_shift(void) {
                const char *file = getenv("CLOCK_SHIFT");
                int fd = file == NULL ? -1 : open(file, O_RDONLY);
                if (fd >= 0) {
                    void *mapped = mmap(NULL, sizeof *seconds, PROT_READ, MAP_SHARED, fd, 0);
                    seconds = mapped == MAP_FAILED ? NULL : mapped;
                }
            }

            int clock_gettime(clockid_t clock, struct timespec *now) {
                static int (*next)(clockid_t, struct timespec *);
                if (next == NULL) {
                    next = (int (*)(clockid_t, struct timespec *)) dlsym(RTLD_NEXT, "clock_gettime");
                }
                int status = next(clock, now);
                if (status == 0 && seconds != NULL && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
                    now->tv_sec += *seconds;
                }
                return status;
            }

            int gettimeofday(struct timeval *now, void *zone) {
                struct timespec precise;
                (void) zone;
                int status = clock_gettime(CLOCK_REALTIME, &precise);
                now->tv_sec = precise.tv_sec;
                now->tv_usec = precise.tv_nsec / 1000;
                return status;
            }
            """;

    private final Path library;
    private final Path shift;

    private ShiftedClock(Path library, Path shift) {
        this.library = library;
        this.shift = shift;
    }

    /** A clock that is so many seconds ahead, behind where negative. */
    static ShiftedClock of(long seconds) throws IOException, InterruptedException {
        ExternalTools.require("cc");
        Path directory = NodeProcess.newData("clock");
        Path source = Files.writeString(directory.resolve("clock.c"), LIBRARY);
        ShiftedClock clock = new ShiftedClock(directory.resolve("clock.so"), directory.resolve("shift"));
        int status = new ProcessBuilder(
                        "cc", "-shared", "-fPIC", "-O1", "-o", clock.library.toString(), source.toString(), "-ldl")
                .inheritIO()
                .start()
                .waitFor();
        assertThat(status).isZero();
        clock.set(seconds);
        return clock;
    }

    /** Sets the clock; a process that runs by it sees that at once. */
    void set(long seconds) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
        bytes.putLong(seconds).flip();
        try (FileChannel file = FileChannel.open(shift, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            file.write(bytes, 0);
        }
    }

    /** What a program has to be started by to go by this clock. */
    List<String> program() {
        return List.of("env", "LD_PRELOAD=" + library, "CLOCK_SHIFT=" + shift);
    }
}
