package io.covey.auth.provider;

import io.covey.access.ClientIdentity;
import io.covey.access.JsonObjects;
import java.util.List;
import java.util.Map;

/** Encodes ACL rules as the value of a client's {@code acl} attribute. */
public final class AclAttribute {

    private AclAttribute() {}

    public static String object(List<Object> rules) {
        return JsonObjects.encode(Map.of(ClientIdentity.ACL, rules));
    }

    /** Encodes the rules that a plugin has returned, which are in Covey's syntax. */
    public static String ofPlugin(List<String> rules) {
        return JsonObjects.encode(Map.of(ClientIdentity.PLUGIN_RULES, rules));
    }
}
