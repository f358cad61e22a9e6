package io.covey.cluster;

/** Creates threads that do not keep the JVM running. */
public final class DaemonThreads {
    private DaemonThreads() {}

    public static Thread create(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }
}
