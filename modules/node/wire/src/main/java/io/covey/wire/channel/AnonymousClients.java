package io.covey.wire.channel;

import io.covey.protocol.Property;
import io.covey.protocol.packet.Connect;

/** Which clients a listener accepts without authentication. Foreign web pages must not be among them. */
public enum AnonymousClients {
    NONE,
    WITHOUT_CREDENTIALS,
    /** The listener has no authentication method, and ignores a password that it cannot check. */
    ALL;

    boolean includes(Connect connect) {
        return this == ALL || (this == WITHOUT_CREDENTIALS && !hasCredentials(connect));
    }

    private static boolean hasCredentials(Connect connect) {
        String user = connect.userName();
        byte[] password = connect.password();
        return (user != null && !user.isEmpty())
                || (password != null && password.length > 0)
                || connect.properties().contains(Property.AUTHENTICATION_METHOD);
    }
}
