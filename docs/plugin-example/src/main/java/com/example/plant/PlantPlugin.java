package com.example.plant;

import io.covey.plugin.Counter;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** Registers an authenticator, a sink type and a SQL function. Its options are {@code token} and {@code output}. */
@NullMarked
public final class PlantPlugin implements Plugin {
    @Override
    public void configure(PluginContext context) {
        context.registerAuthenticator(new TokenAuthenticator(context.options().secret("token")));

        // The directory is not an option of the sink, because the REST API can change those.
        Path output = Path.of(context.options().string("output"));
        Counter written = context.counter("rows_written");
        context.registerSink("file", (name, options) -> new FileSink(output, name, written));

        context.registerFunction("fahrenheit", 1, 1, arguments -> arguments.number(0) * 9 / 5 + 32);
    }
}
