/** Opens, closes and expires sessions, and stores their subscriptions, wills and incoming QoS 2 state. */
@NullMarked
package io.covey.bucket.session;

import org.jspecify.annotations.NullMarked;
