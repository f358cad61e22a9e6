package io.covey.plugin;

import java.security.cert.X509Certificate;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A client's CONNECT packet and network connection. Implemented by Covey, and immutable. */
public interface AuthRequest {
    /** Returns the client id. */
    String clientId();

    /** Returns the User Name, or null if there is none. */
    @Nullable
    String userName();

    /** Returns a copy of the Password, which is empty if there is none. */
    byte[] password();

    /** Returns the client's IP address without the port. With the PROXY protocol, it is the one that the proxy reports. */
    String address();

    /** Returns the name of the listener that has accepted the connection. */
    String listener();

    /** Returns the tenant of the listener, or the empty string if it has none. */
    default String tenant() {
        return "";
    }

    /** Returns the client certificate that the listener has verified, or null if there is none. */
    @Nullable
    X509Certificate certificate();

    /** Returns the name in a client certificate that a proxy has verified, or null if there is none. */
    @Nullable
    String proxyCertificateName();

    /** Returns the protocol level: 3 for MQTT 3.1, 4 for 3.1.1, and 5 for 5.0. */
    int protocolVersion();

    /** Returns the User Properties of CONNECT in order. There are none before MQTT 5.0. */
    List<UserProperty> userProperties();
}
