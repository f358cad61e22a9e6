/** An embedded MQTT broker for tests. Start with {@link io.covey.embedded.Covey}. */
@org.jspecify.annotations.NullMarked
package io.covey.embedded;
