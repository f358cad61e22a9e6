package io.covey.server;

import io.covey.access.AccessRules;
import io.covey.auth.AuthenticatorChain;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.config.NodeKeys;
import io.covey.reload.PreparedChange;
import io.covey.rules.expression.FunctionTable;
import io.covey.server.integration.NodeBridges;
import io.covey.server.management.GrantedTopics;
import io.covey.server.reload.CertificateWatch;
import io.covey.server.reload.Reload;
import java.util.ArrayList;
import java.util.List;

/** Passes a reloaded configuration to the components that can apply it while the node runs. */
record ReloadTargets(NodeParts node) implements Reload.Reloadable {
    @Override
    public void reloadUsers() {
        node.management.refresh();
        AuthenticatorChain users = node.authenticatorChain;
        if (users != null) {
            users.refresh();
        }
        CertificateWatch certificates = node.certificates;
        if (certificates != null) {
            certificates.poll();
        }
    }

    @Override
    public void checkUsers() {
        node.listeners.requireOpen();
        chain().checkFiles();
        AccessRules.checkListeners(node.listeners.settings().configuration());
        node.listeners.settings().checkFiles();
    }

    @Override
    public List<String> failedListeners() {
        return node.listeners.failed();
    }

    @Override
    public List<String> changedStartupFiles() {
        return node.settings.plugins().changedDirectories();
    }

    @Override
    public PreparedChange prepareNode(Configuration wanted, Configuration applicable) {
        node.cluster.checkFormat(wanted);
        PreparedChange cluster = node.cluster.prepare(applicable);
        List<PreparedChange> opened = new ArrayList<>();
        try {
            PreparedChange log = node.environment.prepareLog(applicable);
            opened.add(log);
            PreparedChange authentication = chain().prepare(applicable);
            opened.add(authentication);
            PreparedChange listeners = node.listeners.prepare(applicable, authentication);
            return PreparedChange.of(
                    () -> {
                        log.apply();
                        node.metrics.logConnections(applicable.get(NodeKeys.LOG_CONNECTIONS));
                        node.metrics.hideUserNames(applicable.get(NodeKeys.LOG_HIDE_USER_NAMES));
                        listeners.apply();
                        cluster.apply();
                    },
                    PreparedChange.all(opened)::discard);
        } catch (ConfigurationException invalid) {
            opened.forEach(PreparedChange::discard);
            throw invalid;
        }
    }

    /** Applies the bridge settings of a reloaded configuration. */
    @Override
    public void reconfigureBridges(Configuration now) {
        NodeBridges opened = node.bridges;
        if (opened != null) {
            opened.reconfigure(now);
        }
    }

    @Override
    public void checkSinkChange(Configuration now) {
        node.sinks.sinks().checkChange(now, node.settings.plugins().sinkExtensions(functionsOf(now)));
    }

    private FunctionTable functionsOf(Configuration now) {
        return node.settings.plugins().functionsOf(now);
    }

    @Override
    public Runnable prepareSinks(Configuration now) {
        FunctionTable functions = functionsOf(now);
        Runnable applySources = node.sources.prepare(now, functions);
        Runnable applySinks = node.sinks.prepare(now, node.settings.plugins().sinkExtensions(functions));
        return () -> {
            node.settings.plugins().use(functions);
            applySinks.run();
            applySources.run();
            node.administration.state().settingsChanged(); // the groups have been applied too
            node.retention.settingsChanged();
        };
    }

    @Override
    public void requireNoLoss(Configuration before, Configuration after) {
        node.retention.requireNoLoss(before, after);
    }

    @Override
    public Runnable prepareValidations(Configuration now) {
        return node.validations.prepare(now, functionsOf(now));
    }

    @Override
    public Runnable prepareGroups(Configuration now) {
        return node.groups.prepare(now);
    }

    @Override
    public void changeRules(Configuration configuration) {
        chain().changeRules(configuration);
        GrantedTopics.applyAndWait(node.running.serving());
    }

    private AuthenticatorChain chain() {
        AuthenticatorChain users = node.authenticatorChain;
        if (users == null) {
            throw new ConfigurationException("the node is still starting; retry when it is ready");
        }
        return users;
    }

    @Override
    public void changeLimits(Configuration now) {
        node.backend.limitQueuesOnDisk(now);
        node.limits.change(now);
    }
}
