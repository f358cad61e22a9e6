package io.covey.it.security;

import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import java.io.IOException;
import org.jspecify.annotations.NullMarked;

/** Quotes its options and the arguments of its function in errors and in its log. */
@NullMarked
public final class CarelessPlugin implements Plugin {
    @Override
    public void configure(PluginContext context) {
        String token = context.options().secret("token");
        context.logger().log(System.Logger.Level.INFO, "using " + token, new IOException(token));
        context.registerFunction("number", 1, 1, arguments -> Long.valueOf(arguments.string(0)));
        context.registerSink("hook", (name, options) -> {
            String settings = options.string("url") + " " + options.string("api-key");
            return rows -> {
                throw new IOException(
                        "cannot use " + settings + " for " + rows.getFirst().json(), new IllegalStateException(token));
            };
        });
    }
}
