package io.covey.it;

import java.io.Closeable;

/**
 * A device between two sleeps. It connects to a persistent session with a will, "offline" at {@code home/NAME/status}, and then says one thing after the
 * other without waiting for an answer: "online" there, both retained; SUBSCRIBE to {@code home/NAME/do}; "check yourself" to that topic; a picture to
 * {@code home/NAME/picture/QOS} at each QoS. Whatever comes to {@code do} it repeats at {@code done}.
 */
interface Device extends Closeable {
    String ONLINE = "online";
    String OFFLINE = "offline";
    String SELF_TEST = "check yourself";

    /** What a device is told when it wakes up. */
    record Surroundings(String host, int port, String name, byte[] picture) {
        String topic(String part) {
            return "home/" + name + "/" + part;
        }

        String uri() {
            return "tcp://" + host + ":" + port;
        }
    }

    /** The device loses its power: nothing of it goes on. It may say DISCONNECT, which reaches nobody when its network is gone. */
    @Override
    void close();
}
