package io.covey.benchmarks.feature;

import io.covey.plugin.AuthResult;
import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import io.covey.plugin.SinkResult;

/** A plugin whose extensions do next to nothing, so that their timings are those of Covey's plugin host. */
public final class BenchPlugin implements Plugin {
    @Override
    public void configure(PluginContext context) {
        context.registerAuthenticator(request -> AuthResult.allow(request.userName()));
        context.registerSink("discard", (name, options) -> rows -> SinkResult.delivered());
        context.registerFunction("doubled", 1, 1, arguments -> 2 * arguments.number(0));
    }
}
