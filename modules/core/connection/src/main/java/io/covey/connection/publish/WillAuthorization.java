package io.covey.connection.publish;

import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;

/**
 * The attributes needed to authorize a Will again when its connection closes, since the client's permissions may have
 * changed.
 */
public record WillAuthorization(String topic, QoS qos, boolean retain) {
    public boolean isAllowedBy(Permissions permissions) {
        return permissions.mayPublish(topic, qos, retain);
    }
}
