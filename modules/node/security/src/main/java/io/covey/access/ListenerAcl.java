package io.covey.access;

import io.covey.config.WatchedFile;
import io.covey.connection.spi.DenialPolicy;
import io.covey.connection.spi.Permissions;
import io.covey.protocol.QoS;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The ACL of a listener that has its own file. The file alone decides: node-wide rules and per-client rules do not
 * apply.
 */
final class ListenerAcl implements AccessControl {
    private final WatchedFile<Rules> file;
    private final DenialListener denials;
    private final DenialPolicy denialPolicy;

    ListenerAcl(WatchedFile<Rules> file, DenialListener denials, DenialPolicy denialPolicy) {
        this.file = file;
        this.denials = denials;
        this.denialPolicy = denialPolicy;
    }

    @Override
    public void permit(ClientIdentity client, Consumer<@Nullable Permissions> answer) {
        answer.accept(permissions(client, denials));
    }

    @Override
    public Permissions simulate(ClientIdentity client, Permissions active) {
        return permissions(client, DenialListener.NONE);
    }

    private RulePermissions permissions(ClientIdentity client, DenialListener listener) {
        return new RulePermissions(
                file::content, client, List.of(), any -> RulePermissions.Fallback.DENIED, listener, denialPolicy);
    }

    @Override
    public @Nullable AclFileListing listing() {
        return file.content().listing;
    }

    @Override
    public AccessRules.CheckResult test(
            ClientIdentity client, boolean publishes, String topic, QoS qos, boolean retain) {
        return permissions(client, DenialListener.NONE).test(publishes, topic, qos, retain);
    }

    /** Reloads the file if it has changed, and then runs {@code apply}. May block. */
    void reload(Runnable apply) {
        file.refreshWhenStable(apply);
    }
}
