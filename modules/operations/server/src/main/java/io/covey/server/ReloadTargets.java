package io.covey.server;

import io.covey.access.AccessRules;
import io.covey.auth.AuthenticatorChain;
import io.covey.config.Configuration;
import io.covey.config.ConfigurationException;
import io.covey.server.integration.NodeBridges;
import io.covey.server.reload.Reload;

/** Passes a reloaded configuration to the components that can apply it while the node runs. */
record ReloadTargets(NodeParts node) implements Reload.Reloadable {
    /** Reloads the user files immediately if they have changed. */
    @Override
    public void reloadUsers() {
        node.management.refresh();
        AuthenticatorChain users = node.authenticatorChain;
        if (users != null) {
            users.refresh();
        }
    }

    @Override
    public void checkUsers() {
        node.settings.auth().check();
        AccessRules.checkListeners(node.settings.configuration());
        node.settings.management().check(node.settings.configuration());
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
        node.sinks.sinks().checkChange(now, node.settings.plugins().sinkExtensions());
    }

    @Override
    public Runnable prepareSinks(Configuration now) {
        Runnable applySources = node.sources.prepare(now);
        Runnable applySinks = node.sinks.prepare(now);
        return () -> {
            applySinks.run();
            applySources.run();
        };
    }

    @Override
    public Runnable prepareValidations(Configuration now) {
        return node.validations.prepare(now);
    }

    @Override
    public Runnable prepareGroups(Configuration now) {
        return node.groups.prepare(now);
    }

    @Override
    public void changeRules(Configuration configuration) {
        AuthenticatorChain users = node.authenticatorChain;
        if (users == null) {
            throw new ConfigurationException("the node is still starting; retry when it is ready");
        }
        users.changeRules(configuration);
    }

    @Override
    public void changeLimits(Configuration now) {
        node.backend.limitQueuesOnDisk(now);
        node.limits.change(now);
    }
}
