package io.covey.grid;

/** Receives replica migration events on the master's migration thread. */
public interface ReplicaMigrationListener {
    /** Called before a migration, which starts when this method returns. */
    void beforeMigration();

    /** Called after a migration has been committed or rolled back. */
    void afterMigration();
}
