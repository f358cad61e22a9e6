/**
 * The API for plugins, which add authenticators, sink types and functions for SQL rules to Covey. Start with
 * {@link io.covey.plugin.Plugin}.
 *
 * <p>A plugin that was compiled against this package runs on later releases. Those may add methods to the interfaces
 * that Covey implements, and default methods to those that plugins implement. Parameters and results are not null
 * unless they are marked {@code @Nullable}.
 *
 * <p>Plugins are trusted code. They run in the broker's process with all its permissions.
 */
@NullMarked
package io.covey.plugin;

import org.jspecify.annotations.NullMarked;
