package io.covey.it;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;

/** Redirects the standard streams for the current thread only, so that commands can run beside other threads. */
final class ThreadConsole implements AutoCloseable {
    private static final ThreadLocal<ThreadConsole> CURRENT = new ThreadLocal<>();

    static {
        System.setIn(redirect(System.in));
        System.setOut(redirect(System.out));
        System.setErr(redirect(System.err));
    }

    private final InputStream input;
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private final PrintWriter writer = new PrintWriter(output, true, UTF_8);

    ThreadConsole(String input) {
        this.input = new ByteArrayInputStream(input.getBytes(UTF_8));
        CURRENT.set(this);
    }

    PrintWriter writer() {
        return writer;
    }

    /** Returns the output and errors. Text that the command has not flushed is missing, as it is when a process exits. */
    String output() {
        return output.toString(UTF_8);
    }

    @Override
    public void close() {
        CURRENT.remove();
    }

    private static InputStream redirect(InputStream original) {
        return new InputStream() {
            @Override
            public int read() throws IOException {
                return source().read();
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return source().read(bytes, offset, length);
            }

            private InputStream source() {
                return CURRENT.get() == null ? original : CURRENT.get().input;
            }
        };
    }

    private static PrintStream redirect(PrintStream original) {
        OutputStream redirected = new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                target().write(value);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                target().write(bytes, offset, length);
            }

            private OutputStream target() {
                return CURRENT.get() == null ? original : CURRENT.get().output;
            }
        };
        return new PrintStream(redirected, true, UTF_8);
    }
}
