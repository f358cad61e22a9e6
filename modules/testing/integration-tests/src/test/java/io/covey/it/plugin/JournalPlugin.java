package io.covey.it.plugin;

import io.covey.plugin.AuthResult;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Appends a column of each row to a file that all nodes share. */
public final class JournalPlugin implements Plugin {
    @Override
    public void configure(PluginContext context) {
        context.registerAuthenticator(request -> {
            context.counter("clients").increment();
            // The users of tenants are stored in the cluster.
            String user = request.userName();
            return user != null && user.startsWith("$tenants/") ? AuthResult.pass() : AuthResult.allow(user);
        });
        context.registerFunction("same", 1, 1, arguments -> arguments.get(0));
        context.registerSink("file", (name, options) -> {
            Path file = Path.of(options.string("output.path"));
            return rows -> {
                for (SinkRow row : rows) {
                    Files.writeString(file, row.value("p") + "\n", StandardOpenOption.APPEND);
                }
                return SinkResult.delivered();
            };
        });
    }
}
