package io.covey.cli.imports;

import io.covey.cli.terminal.Terminal;

/** Shows on standard error how many lines are done. Without a terminal, it prints a line for each tenth. */
final class ProgressBar implements AutoCloseable {
    private static final int WIDTH = 30;

    private final String activity;
    private final long total;

    @SuppressWarnings("SystemConsoleNull") // the console only decides the format
    private final boolean isTerminal = System.console() != null;

    private long shownTenths = -1;

    ProgressBar(String activity, long total) {
        this.activity = activity;
        this.total = Math.max(1, total);
    }

    /** Shows the progress, unless the first step has done all the work. */
    void update(long done) {
        int percent = (int) Math.min(100, 100 * done / total);
        if ((shownTenths < 0 && percent == 100) || (!isTerminal && percent / 10 == shownTenths)) {
            return;
        }
        shownTenths = percent / 10;
        int filled = WIDTH * percent / 100;
        String text = activity + " [" + "#".repeat(filled) + ".".repeat(WIDTH - filled) + "] " + percent + "% " + done
                + "/" + total + " lines";
        Terminal.control(System.err, isTerminal ? "\r" : "");
        System.err.print(isTerminal ? text : text + System.lineSeparator());
    }

    @Override
    public void close() {
        if (isTerminal && shownTenths >= 0) {
            System.err.println();
        }
    }
}
