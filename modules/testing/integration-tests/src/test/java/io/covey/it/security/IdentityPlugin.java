package io.covey.it.security;

import io.covey.plugin.AuthResult;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Authenticates the client of {@link VerifiedIdentityTest} that no other method knows, and records a sink's rows. */
public final class IdentityPlugin implements Plugin {
    @Override
    public void configure(PluginContext context) {
        Path rows = Path.of(context.options().string("rows"));
        context.registerAuthenticator(request -> request.clientId().equals("plugin")
                ? AuthResult.allow("plugin-user").withAttribute("site", "oslo")
                : request.clientId().equals("wrong") ? AuthResult.deny("unknown device") : AuthResult.pass());
        context.registerSink("file", (name, options) -> batch -> {
            for (SinkRow row : batch) {
                Files.writeString(rows, row.json() + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
            }
            return SinkResult.delivered();
        });
    }
}
