/**
 * Names the format versions that only recovery and restore need. Recovery applies the logged commands again, and must
 * reach the state that clients saw, so a bucket keeps the readers and the rules of every released version. It is then
 * upgraded, before its node joins a cluster or accepts clients. No other module may use this package.
 */
@NullMarked
package io.covey.bucket.replay;

import org.jspecify.annotations.NullMarked;
