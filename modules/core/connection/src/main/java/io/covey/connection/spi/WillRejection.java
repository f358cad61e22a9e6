package io.covey.connection.spi;

/**
 * The rejection of a Will Message by its content.
 *
 * @param detail the Reason String for CONNACK
 * @param disconnectsV3 whether an MQTT 3 client is refused too, instead of connecting without its Will
 * @param retryable whether the will could not be validated, so that the client should reconnect
 */
public record WillRejection(String detail, boolean disconnectsV3, boolean retryable) {}
