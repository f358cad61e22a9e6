/** Owns the commands that need no running node: editing a password file, and testing an ACL or a rule. */
@NullMarked
package io.covey.cli.files;

import org.jspecify.annotations.NullMarked;
