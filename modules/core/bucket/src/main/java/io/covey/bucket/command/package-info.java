/**
 * The commands that a bucket accepts, and their results and effects. Each command has its encoding. The types are
 * sealed, so they share one package.
 */
@NullMarked
package io.covey.bucket.command;

import org.jspecify.annotations.NullMarked;
