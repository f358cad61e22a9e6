package io.covey.embedded;

import java.io.IOException;
import java.net.Socket;
import java.security.Provider;
import java.security.Security;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.eclipse.paho.client.mqttv3.MqttClient;

/** A program with a broker, which it does not close in the end. Prints what has changed in it. */
final class Program {
    private static final int RESTARTS = 5;

    private Program() {}

    public static void main(String[] args) throws Exception {
        List<Object> before = state();
        for (int i = 0; i < RESTARTS; i++) {
            try (Covey broker = Covey.start()) {
                use(broker);
                new Thread(() -> knock(broker.port())).start();
            }
        }
        use(Covey.start());
        List<Object> after = state();
        for (int i = 0; i < before.size(); i++) {
            if (!Objects.equals(before.get(i), after.get(i))) {
                System.out.println("changed: " + before.get(i) + " to " + after.get(i));
            }
        }
    }

    /** Connects again and again, until nobody listens any more. */
    private static void knock(int port) {
        try {
            while (true) {
                new Socket("localhost", port).close();
            }
        } catch (IOException closed) {
            // as it should be in the end
        }
    }

    private static void use(Covey broker) throws Exception {
        try (MqttClient client = new MqttClient(broker.uri(), "client", null)) {
            client.connect();
            client.subscribe("a", 1);
            client.publish("a", new byte[10], 1, false);
            client.disconnect();
        }
    }

    private static List<Object> state() {
        return List.of(
                System.getProperties().clone(),
                String.valueOf(Thread.getDefaultUncaughtExceptionHandler()),
                Arrays.stream(Security.getProviders()).map(Provider::getName).toList());
    }
}
