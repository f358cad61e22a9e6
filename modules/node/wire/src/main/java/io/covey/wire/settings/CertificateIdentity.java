package io.covey.wire.settings;

import io.covey.protocol.Properties;
import io.covey.protocol.Property;
import io.covey.protocol.ReasonCode;
import io.covey.protocol.packet.ConnAck;
import io.covey.protocol.packet.Connect;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Configures how a listener derives the user name or client id from the client certificate, overriding the values in
 * CONNECT.
 *
 * @param isRequired whether a client without a certificate is refused
 * @param field the display name of the certificate field that holds the identity
 * @param name extracts that field; returns null if the certificate lacks it
 */
public record CertificateIdentity(
        boolean isUserName, boolean isClientId, boolean isRequired, String field, FieldReader name) {

    /** Extracts a field from a certificate. */
    @FunctionalInterface
    public interface FieldReader {
        @Nullable
        String of(X509Certificate certificate);
    }

    /** Returns the CONNECT with the identity from the certificate. The certificate also replaces the password. */
    public Connect named(Connect connect, String found) {
        Connect user = isUserName ? connect.withUser(found) : connect;
        return isClientId ? user.withClientId(found) : user;
    }

    /** Returns the CONNACK for a client whose certificate lacks the identity field. */
    public ConnAck refusal() {
        ReasonCode reason = isUserName ? ReasonCode.BAD_USER_NAME_OR_PASSWORD : ReasonCode.CLIENT_IDENTIFIER_NOT_VALID;
        return new ConnAck(false, reason, Properties.EMPTY);
    }

    /** Adds the Assigned Client Identifier to the CONNACK for an MQTT 5.0 client that sent an empty client id. */
    public static ConnAck withAssignedId(ConnAck answer, String clientId) { // [MQTT-3.2.2-16]
        List<Properties.Entry> properties = new ArrayList<>(answer.properties().entries());
        properties.add(new Properties.Entry(Property.ASSIGNED_CLIENT_IDENTIFIER, clientId));
        return new ConnAck(answer.sessionPresent(), answer.reason(), Properties.of(properties));
    }
}
