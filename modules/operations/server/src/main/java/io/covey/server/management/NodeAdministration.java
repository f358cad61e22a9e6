package io.covey.server.management;

import io.covey.access.AccessControl;
import io.covey.admin.Administration;
import io.covey.admin.RecordTransport;
import io.covey.auth.AuthenticatorChain;
import io.covey.broker.Node;
import io.covey.bucket.command.Command;
import io.covey.bucket.command.Result;
import io.covey.bucket.model.FormatVersion;
import io.covey.protocol.Message;
import io.covey.server.backend.RunningNode;
import io.covey.server.reload.Reload;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the cluster's administrative state to this node's current incarnation and configuration. Thread-safe. */
public final class NodeAdministration implements RecordTransport, Administration.Node {
    private static final Logger LOG = LoggerFactory.getLogger("io.covey.server.NodeAdministration");

    private final RunningNode running;
    private final Supplier<String> backupId;
    private final Administration state;
    private volatile @Nullable Reload reload;
    private volatile @Nullable AuthenticatorChain chain;

    public NodeAdministration(RunningNode running, boolean isClustered, Supplier<String> backupId) {
        this.running = running;
        this.backupId = backupId;
        this.state = new Administration(this, running::clusterMillis, isClustered, this);
    }

    public Administration state() {
        return state;
    }

    public void use(Reload settings) {
        reload = settings;
    }

    public void use(AuthenticatorChain opened) {
        chain = opened;
    }

    AuthenticatorChain chain() {
        return Objects.requireNonNull(chain, "authentication starts before the management port");
    }

    @Override
    public int partitionCount() {
        Node current = running.serving();
        return current == null ? 0 : current.admin().partitionCount();
    }

    @Override
    public void find(int partition, Command.ReadRetained read, Consumer<Optional<Result.RetainedPage>> done) {
        Node current = running.serving();
        if (current == null) {
            done.accept(Optional.empty());
        } else {
            current.admin().find(partition, read, done);
        }
    }

    @Override
    public void read(int partition, long afterVersion, Consumer<Optional<Result.AdminChanges>> done) {
        Node current = running.serving();
        if (current == null) {
            done.accept(Optional.empty());
        } else {
            current.admin().read(partition, afterVersion, done);
        }
    }

    @Override
    public void write(List<Message> records, long token, Consumer<Optional<List<Result.RetainedStored>>> done) {
        Node current = running.serving();
        if (current == null) {
            done.accept(Optional.empty());
        } else {
            current.admin().write(records, token, done);
        }
    }

    @Override
    public void applyOverrides(Map<String, String> values, Set<String> requested) {
        Reload settings = reload;
        if (settings == null) {
            LOG.warn("an embedded broker ignores the runtime overrides in its data; keys={}", values.keySet());
        } else {
            settings.applyStored(values, requested);
        }
    }

    @Override
    public void disconnectRevoked() {
        Node current = running.serving();
        if (current != null) {
            current.disconnectRevoked();
            GrantedTopics.apply(current);
        }
    }

    @Override
    public void rolesChanged() {
        GrantedTopics.applyAndWait(running.serving());
    }

    @Override
    public AccessControl access() {
        AuthenticatorChain opened = chain;
        return opened == null ? AccessControl.OPEN : opened.access();
    }

    @Override
    public String backupId() {
        return backupId.get();
    }

    @Override
    public int formatVersion() {
        Node current = running.serving();
        return current == null
                ? FormatVersion.OLDEST
                : current.state().members().formatVersion();
    }
}
