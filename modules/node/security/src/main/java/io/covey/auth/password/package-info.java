/** Authentication by the password file and the users stored in the cluster, including SCRAM; the file of API tokens. */
@NullMarked
package io.covey.auth.password;

import org.jspecify.annotations.NullMarked;
