/** Decodes Protobuf, Sparkplug B, CBOR and text for rules, validations and the dashboard. Uses no I/O. */
@NullMarked
package io.covey.payload;

import org.jspecify.annotations.NullMarked;
