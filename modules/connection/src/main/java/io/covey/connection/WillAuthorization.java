package io.covey.connection;

import io.covey.protocol.QoS;

/**
 * The attributes needed to authorize a Will again when its connection closes, since the client's permissions may have
 * changed.
 */
record WillAuthorization(String topic, QoS qos, boolean retain) {
    boolean isAllowedBy(Permissions permissions) {
        return permissions.mayPublish(topic, qos, retain);
    }
}
