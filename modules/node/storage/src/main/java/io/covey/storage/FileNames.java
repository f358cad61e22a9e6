package io.covey.storage;

/** The names in a data directory that several packages must recognise. */
public final class FileNames {
    /** The file that marks a data directory, and says which node and cluster it belongs to. */
    public static final String IDENTITY = "covey.node";

    /** The suffix of a file that is still being written. Startup deletes such files as leftovers of a crash. */
    public static final String UNFINISHED = ".tmp";

    /** The suffix of a damaged queue database that has been set aside. It stays on the volume of the queues. */
    public static final String QUARANTINED = ".quarantine";

    private FileNames() {}
}
