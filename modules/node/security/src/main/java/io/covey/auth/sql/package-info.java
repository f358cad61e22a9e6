/** Authentication and ACL rules from a SQL database. */
@NullMarked
package io.covey.auth.sql;

import org.jspecify.annotations.NullMarked;
