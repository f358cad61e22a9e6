package io.covey.it.soak;

import io.covey.plugin.Plugin;
import io.covey.plugin.PluginContext;
import io.covey.plugin.SinkResult;
import io.covey.plugin.SinkRow;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;

/** The soak's plugin, which runs in the nodes: a sink that appends to one file, and a function for a validation. */
@NullMarked
public final class SoakPlugin implements Plugin {
    /** The file to which all nodes append. */
    static final String ROWS = "rows";

    /** The sink throws unless this file exists. */
    static final String UP = "up";

    @Override
    public void configure(PluginContext context) {
        Path target = Path.of(context.options().string("target"));
        context.registerFunction("is_numbered", 1, 1, arguments -> arguments.bytes(0)[0] == 'm');
        context.registerSink("file", (name, options) -> rows -> {
            if (!Files.exists(target.resolve(UP))) {
                throw new IOException("the target is down");
            }
            try (FileOutputStream out =
                    new FileOutputStream(target.resolve(ROWS).toFile(), true)) {
                for (SinkRow row : rows) {
                    // SIGKILL can cut a write short, so the brackets mark a complete row.
                    out.write(("<" + row.message().text() + ">").getBytes(StandardCharsets.UTF_8));
                }
            }
            return SinkResult.delivered();
        });
    }
}
