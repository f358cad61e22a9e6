package io.covey.management;

import io.covey.config.Configuration;
import java.util.List;
import java.util.Map;

/** The configuration of a running node. All methods may block, and throw a {@link io.covey.config.ConfigurationException} that tells the operator's mistake. */
public interface RunningSettings {
    /** What is in force. */
    Configuration inForce();

    /** Changes keys until the node starts again. If one of them is not allowed, none is changed. */
    void change(Map<String, String> values);

    /** Reads the configuration and its files again. Returns the changed keys that take effect only after a restart. */
    List<String> reload();

    /** The names of the users in the password file of clients. */
    List<String> users();

    /** Hashes a password for {@link #setUser}. */
    String hash(String user, String password);

    /** Adds a user to the password file, or changes the password. */
    void setUser(String user, String hash);

    /** Deletes a user from the password file. Returns false if there is no such user. */
    boolean deleteUser(String user);
}
